// Loads the files into an OpenSSL context. Each step has its own error.
#include "core/tls/credentials.h"

#include <fmt/format.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <sys/stat.h>

#include <array>
#include <cerrno>
#include <cstring>
#include <ctime>

#include "core/base/check.h"
#include "core/tls/openssl.h"
#include "core/tls/tls_error.h"

namespace wavetank {
namespace {

// A text that changes when one of the files changes, or its mode or owner.
std::string state_of(const TlsFiles& files) {
    std::string text;
    for (const std::string& file : {files.authority, files.certificate, files.key}) {
        struct stat state {};
        if (::stat(file.c_str(), &state) != 0) continue;
        text +=
            fmt::format("{} {} {} {}.{} {}.{} {} {} {} ", state.st_dev, state.st_ino, state.st_size,
                        state.st_mtim.tv_sec, state.st_mtim.tv_nsec, state.st_ctim.tv_sec,
                        state.st_ctim.tv_nsec, state.st_mode, state.st_uid, state.st_gid);
    }
    return text;
}

// An error if the file cannot be read, or if it is secret and everybody can read it.
std::optional<Error> look_at(const std::string& file, const char* what, bool secret) {
    struct stat state {};
    if (::stat(file.c_str(), &state) != 0) {
        return Error{fmt::format("{}: cannot be read: {}; it should hold {}, in PEM", file,
                                 std::strerror(errno), what)};
    }
    if (secret && (state.st_mode & S_IRWXO) != 0) {
        return Error{fmt::format("{}: everybody on this machine can read this key; chmod 600 {}",
                                 file, file)};
    }
    return std::nullopt;
}

Error unusable(const std::string& file, const char* what) {
    return Error{fmt::format("{}: cannot be used as {}: {}", file, what, openssl_error())};
}

void configure(SSL_CTX* context) {
    // This can only fail for a version that does not exist.
    CHECK(SSL_CTX_set_min_proto_version(context, TLS1_3_VERSION) == 1);
    // No session resumption: both sides must show a certificate for every connection, so an expired
    // certificate cannot open another one.
    SSL_CTX_set_session_cache_mode(context, SSL_SESS_CACHE_OFF);
    SSL_CTX_set_num_tickets(context, 0);
    // Do not send the authority's certificate: the other side must have it already, or it does not
    // trust us.
    SSL_CTX_set_mode(context, SSL_MODE_NO_AUTO_CHAIN);
    // Each certificate in the authority's file is trusted, also that of an intermediate authority.
    CHECK(X509_VERIFY_PARAM_set_flags(SSL_CTX_get0_param(context), X509_V_FLAG_PARTIAL_CHAIN) == 1);
}

// Requires that the context has its certificate.
std::optional<Error> use_key(SSL_CTX* context, const TlsFiles& files) {
    const X509* certificate = SSL_CTX_get0_certificate(context);
    const std::string what = "the key of " + files.certificate;
    // OpenSSL would ask at the terminal, and the server would wait for the answer.
    bool encrypted = false;
    SSL_CTX_set_default_passwd_cb_userdata(context, &encrypted);
    SSL_CTX_set_default_passwd_cb(context, [](char*, int, int, void* asked) {
        if (asked != nullptr) *static_cast<bool*>(asked) = true;
        return -1;
    });
    const int used = SSL_CTX_use_PrivateKey_file(context, files.key.c_str(), SSL_FILETYPE_PEM);
    SSL_CTX_set_default_passwd_cb_userdata(context, nullptr);
    if (used != 1 && encrypted) {
        ERR_clear_error();
        return Error{fmt::format("{}: has a passphrase; remove it with openssl pkey", files.key)};
    }
    // OpenSSL keeps a pair for each type of key, so it accepts a key of another type.
    if (used == 1 && X509_check_private_key(certificate, SSL_CTX_get0_privatekey(context)) == 1) {
        return std::nullopt;
    }
    return unusable(files.key, what.c_str());
}

// TLS 1.3 has no signatures with DSA, and only with some curves (RFC 8446, 4.2.3).
bool signs_in_tls_1_3(const EVP_PKEY* key) {
    if (EVP_PKEY_is_a(key, "EC") != 1) return EVP_PKEY_is_a(key, "DSA") != 1;
    std::array<char, 64> curve{};
    if (EVP_PKEY_get_group_name(key, curve.data(), curve.size(), nullptr) != 1) return false;
    return EVP_PKEY_get_bits(key) >= 256 && std::string_view(curve.data()) != SN_secp256k1;
}

// Verifies our own certificate as the other side of a connection would.
std::string flaw_in(SSL_CTX* context, const CertificateName& name) {
    if (!signs_in_tls_1_3(SSL_CTX_get0_privatekey(context))) return "TLS 1.3 has no such keys";
    STACK_OF(X509)* chain = nullptr;
    if (SSL_CTX_get0_chain_certs(context, &chain) != 1) return openssl_error();
    for (const int purpose : {X509_PURPOSE_SSL_CLIENT, X509_PURPOSE_SSL_SERVER}) {
        if (purpose == X509_PURPOSE_SSL_SERVER && !name.server) continue;
        const std::unique_ptr<X509_STORE_CTX, decltype(&X509_STORE_CTX_free)> check(
            X509_STORE_CTX_new(), X509_STORE_CTX_free);
        if (check == nullptr ||
            X509_STORE_CTX_init(check.get(), SSL_CTX_get_cert_store(context),
                                SSL_CTX_get0_certificate(context), chain) != 1 ||
            X509_STORE_CTX_set_purpose(check.get(), purpose) != 1) {
            return openssl_error();
        }
        X509_STORE_CTX_set_flags(check.get(), X509_V_FLAG_PARTIAL_CHAIN);
        if (X509_verify_cert(check.get()) == 1) continue;
        ERR_clear_error();
        return X509_verify_cert_error_string(X509_STORE_CTX_get_error(check.get()));
    }
    return "";
}

}  // namespace

std::string subject_of(const X509* certificate) {
    const OwnedBio text(BIO_new(BIO_s_mem()));
    CHECK(text != nullptr);
    X509_NAME_print_ex(text.get(), X509_get_subject_name(certificate), 0, XN_FLAG_ONELINE);
    char* bytes = nullptr;
    const long size = BIO_get_mem_data(text.get(), &bytes);
    return {bytes, static_cast<std::size_t>(size)};
}

std::string time_in_words(const ASN1_TIME* time) {
    const OwnedBio text(BIO_new(BIO_s_mem()));
    CHECK(text != nullptr);
    ASN1_TIME_print(text.get(), time);
    char* bytes = nullptr;
    const long size = BIO_get_mem_data(text.get(), &bytes);
    return {bytes, static_cast<std::size_t>(size)};
}

// The result of loading the files once.
struct Credentials::Loaded {
    std::string state;
    OwnedContext context;
    CertificateName name;
    std::string valid_until;
    int days_left = 0;  // when it was loaded; negative: expired
};

TlsFiles TlsFiles::in(const std::string& directory, const std::string& name) {
    return {directory + "/ca.pem", fmt::format("{}/{}.pem", directory, name),
            fmt::format("{}/{}.key", directory, name)};
}

Result<std::shared_ptr<const Credentials::Loaded>> Credentials::read(const TlsFiles& files) {
    auto loaded = std::make_shared<Loaded>();
    loaded->state = state_of(files);
    const std::tuple<const std::string&, const char*, bool> needed[] = {
        {files.authority, "the authority's certificate", false},
        {files.certificate, "a certificate", false},
        {files.key, "the key of the certificate", true}};
    for (const auto& [file, what, secret] : needed) {
        if (auto problem = look_at(file, what, secret)) return *problem;
    }
    ERR_clear_error();
    loaded->context.reset(SSL_CTX_new(TLS_method()));
    SSL_CTX* context = loaded->context.get();
    if (context == nullptr) return Error{"OpenSSL cannot be set up: " + openssl_error()};
    configure(context);
    if (SSL_CTX_load_verify_file(context, files.authority.c_str()) != 1) {
        return unusable(files.authority, "an authority's certificate");
    }
    if (SSL_CTX_use_certificate_chain_file(context, files.certificate.c_str()) != 1) {
        return unusable(files.certificate, "a certificate");
    }
    if (auto problem = use_key(context, files)) return *problem;
    const X509* certificate = SSL_CTX_get0_certificate(context);
    Result<CertificateName> name = name_in(certificate);
    if (!name.ok()) return Error{fmt::format("{}: {}", files.certificate, name.error().message)};
    loaded->name = std::move(name.value());
    const ASN1_TIME* end = X509_get0_notAfter(certificate);
    loaded->valid_until = time_in_words(end);
    int left_seconds = 0;
    if (ASN1_TIME_diff(&loaded->days_left, &left_seconds, nullptr, end) != 1) {
        return Error{fmt::format("{}: its expiry date cannot be read", files.certificate)};
    }
    if (left_seconds < 0) --loaded->days_left;
    return std::shared_ptr<const Loaded>(std::move(loaded));
}

Credentials::Credentials(TlsFiles files, std::shared_ptr<const Loaded> loaded)
    : files_(std::move(files)),
      name_(loaded->name),
      loaded_(std::move(loaded)),
      seen_(loaded_->state) {}

Credentials::~Credentials() = default;

Result<std::shared_ptr<Credentials>> Credentials::load(TlsFiles files) {
    Result<std::shared_ptr<const Loaded>> loaded = read(files);
    if (!loaded.ok()) return loaded.error();
    return std::shared_ptr<Credentials>(
        new Credentials(std::move(files), std::move(loaded.value())));
}

std::string Credentials::flaw() const {
    const std::lock_guard lock(mutex_);
    const std::string why = flaw_in(loaded_->context.get(), name_);
    if (why.empty()) return "";
    return fmt::format("{} is refused by all who trust {}: {}", files_.certificate,
                       files_.authority, why);
}

std::string Credentials::description() const {
    const std::string warning = flaw();
    const std::lock_guard lock(mutex_);
    return fmt::format("{} of cluster {}, {} {}{}", words_of(name_), name_.cluster.value(),
                       loaded_->days_left < 0 ? "EXPIRED since" : "valid until",
                       loaded_->valid_until, warning.empty() ? "" : "; " + warning);
}

void Credentials::on_renewal(std::function<void(const std::string& line)> tell) {
    const std::lock_guard lock(mutex_);
    tell_ = std::move(tell);
}

std::unique_ptr<TlsChannel> Credentials::channel(TlsChannel::Side side) {
    const std::lock_guard lock(mutex_);
    renew();
    return std::make_unique<TlsChannel>(loaded_->context.get(), side);
}

std::string Credentials::objection_to(const Loaded& renewed) const {
    if (renewed.name != name_) {
        return fmt::format("{} is now for {}, not for {}", files_.certificate, to_uri(renewed.name),
                           to_uri(name_));
    }
    // A change of the authorities alone always takes effect, because it may revoke certificates.
    SSL_CTX* present = loaded_->context.get();
    const X509* certificate = SSL_CTX_get0_certificate(renewed.context.get());
    if (X509_cmp(certificate, SSL_CTX_get0_certificate(present)) == 0) return "";
    const std::string why = flaw_in(renewed.context.get(), name_);
    if (why.empty() || !flaw_in(present, name_).empty()) return "";
    return fmt::format("{} would be refused by all who trust {}: {}", files_.certificate,
                       files_.authority, why);
}

void Credentials::renew() {
    std::string state = state_of(files_);
    const bool changed = state != seen_;
    // A problem can end without a change of the files: the process has file handles again, or the
    // certificate's time has come.
    if (!changed && problem_.empty()) return;
    seen_ = std::move(state);
    Result<std::shared_ptr<const Loaded>> loaded = read(files_);
    std::string problem = loaded.ok() ? objection_to(*loaded.value()) : loaded.error().message;
    if (!changed && problem == problem_) return;
    problem_ = std::move(problem);
    if (problem_.empty()) loaded_ = std::move(loaded.value());
    if (!tell_) return;
    tell_("the certificate's files have changed: " +
          (problem_.empty() ? "read again, valid until " + loaded_->valid_until
                            : problem_ + "; the certificate of before stays in use"));
}

}  // namespace wavetank
