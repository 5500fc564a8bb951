// Files that do not fit together, at the start and in a renewal, and their repair.
#include "core/tls/credentials.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>

#include "core/tls/test/test_authority.h"

namespace wavetank {
namespace {

using testing::HasSubstr;

class CredentialsTest : public testing::Test {
 protected:
    CredentialsTest() {
        running_->on_renewal([this](const std::string& line) { told_ = line; });
    }
    void shell(const std::string& command) const {
        const std::string whole = "cd " + authority_.folder() + " && (" + command + ") 2>/dev/null";
        ASSERT_EQ(std::system(whole.c_str()), 0) << command;
    }
    // Makes NAME.key and NAME.pem.
    void issue(const std::string& name, const std::string& issuer, const std::string& key,
               const std::string& extension) const {
        shell("openssl req -new -nodes -subj /CN=" + name + " -keyout " + name + ".key -newkey " +
              key + " -out request && echo " + extension +
              " >extension && openssl x509 -req -in request -extfile extension -CA " + issuer +
              ".pem -CAkey " + issuer + ".key -out " + name + ".pem");
    }
    // What the next connection makes the running process log.
    std::string renewal() {
        told_.clear();
        running_->channel(TlsChannel::Side::IsCalled);
        return told_;
    }
    std::string start() const {
        const auto loaded = Credentials::load(TlsFiles::in(authority_.folder(), "server-1"));
        return loaded.ok() ? loaded.value()->description() : loaded.error().message;
    }
    bool connects_to_itself() const {
        const std::array ends = {running_->channel(TlsChannel::Side::Calls),
                                 running_->channel(TlsChannel::Side::IsCalled)};
        for (std::size_t turn = 0; turn < 4; ++turn) {
            TlsChannel& to = *ends[1 - turn % 2];
            const std::span<char> room = to.room();
            to.received(
                std::exchange(ends[turn % 2]->outgoing(), "").copy(room.data(), room.size()));
            std::array<char, 16> plain{};
            if (!to.read(plain).ok()) return false;
        }
        return ends[0]->established() && ends[1]->established();
    }

    static constexpr const char* kServer = "subjectAltName=URI:wavetank:cluster/7/server/1";
    const TestAuthority authority_{"--cluster 7 --server 1"};
    const std::shared_ptr<Credentials> running_ = authority_.credentials("server-1");
    std::string told_;
};

TEST_F(CredentialsTest, AKeyOfAnotherTypeWaitsForItsCertificate) {
    issue("new", "ca", "ed25519", kServer);
    shell("cp new.key server-1.key");
    EXPECT_THAT(start(), HasSubstr("server-1.key: cannot be used as the key of"));
    EXPECT_THAT(renewal(), HasSubstr("stays in use"));
    EXPECT_TRUE(connects_to_itself());
    shell("cp new.pem server-1.pem");
    EXPECT_THAT(renewal(), HasSubstr("read again"));
    EXPECT_TRUE(connects_to_itself());
}

TEST_F(CredentialsTest, ARepairIsNoticedWithoutANewModificationTime) {
    shell("chmod 644 server-1.key");
    EXPECT_THAT(renewal(), HasSubstr("chmod 600"));
    EXPECT_EQ(renewal(), "");
    shell("chmod 600 server-1.key");
    EXPECT_THAT(renewal(), HasSubstr("read again"));
    shell("mv server-1.key good.key && ln -s ca.key server-1.key");
    EXPECT_THAT(renewal(), HasSubstr("stays in use"));
    shell("touch -r ca.key good.key && ln -sf good.key server-1.key");
    EXPECT_THAT(renewal(), HasSubstr("read again"));
}

TEST_F(CredentialsTest, NobodyIsAskedForAPassphrase) {
    shell("openssl pkey -in server-1.key -aes128 -passout pass:word >new && cat new >server-1.key");
    EXPECT_THAT(start(), HasSubstr("has a passphrase"));
}

TEST_F(CredentialsTest, AValidCertificateIsNotReplacedByOneThatWouldBeRefused) {
    shell("rm server-1.pem");
    authority_.make("--cluster 7 --server 1 --days -1");
    EXPECT_THAT(renewal(), HasSubstr("certificate has expired"));
    issue("server-1", "ca", "ec -pkeyopt ec_paramgen_curve:secp256k1", kServer);
    EXPECT_THAT(renewal(), HasSubstr("TLS 1.3 has no such keys"));
    const TestAuthority other("--cluster 7 --server 1");
    shell("cp " + other.folder() + "/server-1.* .");
    EXPECT_THAT(renewal(), HasSubstr("would be refused"));
    EXPECT_THAT(start(), HasSubstr("is refused by all who trust"));
    EXPECT_TRUE(connects_to_itself());
    shell("cat " + other.folder() + "/ca.pem >>ca.pem");
    EXPECT_THAT(renewal(), HasSubstr("read again"));
}

TEST_F(CredentialsTest, AnIntermediateAuthorityIsEnough) {
    issue("middle", "ca", "ed25519", "basicConstraints=critical,CA:true");
    issue("server-1", "middle", "ed25519", kServer);
    shell("cp middle.pem ca.pem");
    EXPECT_THAT(renewal(), HasSubstr("read again"));
    EXPECT_TRUE(connects_to_itself());
}

}  // namespace
}  // namespace wavetank
