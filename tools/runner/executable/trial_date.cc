#include "tools/runner/executable/trial_date.h"

#include <fmt/format.h>
#include <openssl/pem.h>
#include <openssl/x509.h>

#include <algorithm>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <memory>
#include <sstream>

#include "core/base/text.h"
#include "sim/hosting/trial.h"

namespace wavetank {
namespace {

constexpr uintmax_t kCertificateFileBytesMax = 1 << 20;
// A file with more is a list of public authorities, of which some have always expired.
constexpr std::size_t kCertificatesOfFileMax = 16;
// Longer than the swarm's largest leap of a clock.
constexpr int64_t kSecondsIntoValidityMax = int64_t{90} * 24 * 3600;
constexpr std::string_view kNoteOfCertificates = "certificates ";

using OwnedCertificate = std::unique_ptr<X509, decltype(&X509_free)>;

// Those in PEM, and those in DER, also inside another format such as Java's JKS.
std::vector<OwnedCertificate> certificates_in(const std::string& bytes) {
    std::vector<OwnedCertificate> all;
    const std::unique_ptr<BIO, decltype(&BIO_free)> text(
        BIO_new_mem_buf(bytes.data(), static_cast<int>(bytes.size())), BIO_free);
    const auto no_password = [](char*, int, int, void*) { return -1; };
    while (X509* next = PEM_read_bio_X509_AUX(text.get(), nullptr, no_password, nullptr))
        all.emplace_back(next, X509_free);
    // A certificate begins with the tag of a sequence, and a length of two bytes.
    for (std::size_t at = 0; (at = bytes.find("\x30\x82", at)) != bytes.npos; ++at) {
        const auto* begin = reinterpret_cast<const unsigned char*>(&bytes[at]);
        if (X509* next = d2i_X509(nullptr, &begin, static_cast<long>(bytes.size() - at)))
            all.emplace_back(next, X509_free);
    }
    return all;
}

int64_t seconds_of(const ASN1_TIME* time) {
    tm parts{};
    return ASN1_TIME_to_tm(time, &parts) == 1 ? ::timegm(&parts) : 0;
}

}  // namespace

TrialDate::TrialDate(const Executable& executable, bool keeps_usual_date)
    : given_(executable), is_fixed_(keeps_usual_date || sets_date(executable.command)) {}

Executable TrialDate::executable() const {
    Executable dated = given_;
    if (date_) dated.command = with_date(given_.command, *date_).value_or(given_.command);
    return dated;
}

// The newest certificate decides. The date lies well inside the time in which it is valid together
// with the others, so that few faults of clocks make one invalid.
int64_t TrialDate::best_date() const {
    const int64_t from = seen_.rbegin()->first;
    int64_t margin = kSecondsIntoValidityMax;
    for (const auto& [begin, until] : seen_) {
        if (until > from) margin = std::min(margin, (until - from) / 2);
    }
    return from + margin;
}

void TrialDate::on_opened(const std::string& path, const LiveReport& report) {
    std::error_code missing;
    if (is_fixed_ || std::filesystem::file_size(path, missing) > kCertificateFileBytesMax) return;
    const std::vector<OwnedCertificate> all = certificates_in(read_file(path).value_or(""));
    if (all.size() > kCertificatesOfFileMax) return;
    const int64_t date = date_.value_or(usual_date());
    bool is_invalid = false;
    for (const OwnedCertificate& each : all) {
        const Validity valid(seconds_of(X509_get0_notBefore(each.get())),
                             seconds_of(X509_get0_notAfter(each.get())));
        // What has expired before the usual date has also expired on the user's machine.
        if (valid.second < usual_date() || !with_date("", std::max(valid.first, date))) continue;
        is_invalid |= seen_.insert(valid).second && (date < valid.first || valid.second < date);
    }
    if (!is_invalid || best_date() == date) return;
    std::string note(kNoteOfCertificates);
    for (const auto& [from, until] : seen_) note += fmt::format("{} {} ", from, until);
    report.note(note);
    std::_Exit(EXIT_SUCCESS);
}

// Each such note has a certificate that the one before lacks, so the trial runs come to an end.
bool TrialDate::moves_by(const std::vector<std::string>& notes) {
    if (notes.empty() || !notes.back().starts_with(kNoteOfCertificates)) return false;
    std::istringstream numbers(notes.back().substr(kNoteOfCertificates.size()));
    for (Validity each; numbers >> each.first >> each.second;) seen_.insert(each);
    date_ = best_date();
    return true;
}

}  // namespace wavetank
