// Histories that others have recorded, with known verdicts: Porcupine's test data (Jepsen's etcd
// logs and a key-value store), and Knossos' compare-and-set registers. README files next to the
// data explain the format.
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>

#include "sim/check/linearizability/check.h"
#include "sim/histories/judge_history.h"
#include "sim/histories/read_history.h"
#include "sim/histories/write_history.h"

namespace wavetank {
namespace {

const std::string kHistories = std::string(WAVETANK_SHARED_DIR) + "/histories/";
constexpr LinearizabilityBudget kBudget{50'000'000, uint64_t{1} << 30};

std::string contents(const std::string& path) {
    std::ifstream file(path, std::ios::binary);
    EXPECT_TRUE(file.good()) << path;
    return {std::istreambuf_iterator<char>(file), {}};
}

struct Known {
    std::string file;
    std::string model;
    std::string verdict;
    std::size_t operations = 0;
};

std::vector<Known> known_verdicts(const std::string& folder) {
    std::istringstream file(contents(kHistories + folder + "/verdicts.tsv"));
    std::vector<Known> result;
    std::string line;
    std::getline(file, line);  // the header
    while (std::getline(file, line)) {
        std::istringstream words(line);
        Known known;
        words >> known.file >> known.model >> known.verdict >> known.operations;
        result.push_back(known);
    }
    return result;
}

bool data_present() {
    return std::filesystem::exists(kHistories + "porcupine/verdicts.tsv");
}

void expect_verdict(const Known& known, const std::vector<KvOperation>& operations) {
    const LinearizabilityReport report = check_linearizability(operations, kBudget);
    EXPECT_EQ(name_of(report.verdict), known.verdict) << known.file << "\n" << report.evidence;
    if (known.verdict != "illegal") return;
    EXPECT_TRUE(report.operation.has_value());
    EXPECT_NE(report.evidence, "");
}

// Four of the files have no read with a result, so there is nothing to judge.
void expect_judgement(const Known& known, const std::string& text) {
    const std::string name = std::filesystem::path(known.file).stem();
    const bool no_read = name == "etcd_095" || name == "mongodb-v0-ack-rollback-" ||
                         name == "mongodb-v0-ack-rollback-10" ||
                         name == "mongodb-v0-ack-rollback-11";
    HistoryJudging judging{.budget = kBudget};
    const std::string verdict = no_read ? "unknown" : known.verdict;
    EXPECT_EQ(name_of(judge_history(text, judging).value().verdict), verdict) << known.file;
    if (known.model != "etcd-register") return;
    judging.reading.failed_cas_is_mismatch = true;
    EXPECT_EQ(name_of(judge_history(text, judging).value().verdict), verdict) << known.file;
}

// Checks every file of this model.
void expect_agreement(const std::string& folder, const std::string& model, std::size_t files) {
    if (!data_present()) GTEST_SKIP() << "no histories in " << kHistories;
    std::size_t checked = 0;
    for (const Known& known : known_verdicts(folder)) {
        if (known.model != model) continue;
        const auto read = read_history(contents(kHistories + folder + "/" + known.file));
        ASSERT_TRUE(read.ok()) << known.file << " " << read.error().message;
        const std::vector<KvOperation>& operations = read.value().operations;
        const auto counted =
            std::count_if(operations.begin(), operations.end(), [&](const KvOperation& each) {
                return folder == "porcupine" || each.outcome != OperationOutcome::Fail;
            });
        EXPECT_EQ(std::size_t(counted) - read.value().initial, known.operations) << known.file;
        expect_verdict(known, operations);
        expect_judgement(known, contents(kHistories + folder + "/" + known.file));
        ++checked;
    }
    EXPECT_EQ(checked, files);
}

TEST(OutsideHistories, JepsenEtcdLogs) {
    expect_agreement("porcupine", "etcd-register", 69);
}

TEST(OutsideHistories, PorcupineKv) {
    expect_agreement("porcupine", "kv-string", 4);
}

TEST(OutsideHistories, KnossosRegisters) {
    expect_agreement("knossos", "cas-register", 80);
}

// If a history is written and read again, its verdict is the same.
TEST(OutsideHistories, KeepTheirVerdictWhenTheyAreWrittenAgain) {
    if (!data_present()) GTEST_SKIP() << "no histories in " << kHistories;
    for (const Known& known : known_verdicts("porcupine")) {
        const auto read = read_history(contents(kHistories + "porcupine/" + known.file));
        ASSERT_TRUE(read.ok());
        const auto again = read_history(history_to_edn(read.value().operations));
        ASSERT_TRUE(again.ok()) << known.file << " " << again.error().message;
        EXPECT_EQ(again.value().operations.size() - again.value().initial,
                  read.value().operations.size());
        expect_verdict(known, again.value().operations);
    }
}

}  // namespace
}  // namespace wavetank
