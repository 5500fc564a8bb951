// Keys on the curve P-256, and X.509 certificates, with OpenSSL.
#include "tools/cluster/certificates.h"

#include <fmt/format.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>

#include <filesystem>

#include "core/tls/openssl.h"
#include "tools/cluster/server_host.h"

namespace wavetank {
namespace {

struct KeyAndCertificate {
    std::shared_ptr<EVP_PKEY> key;
    std::shared_ptr<X509> certificate;
};

struct CertificateOrder {
    std::string file;  // without the ending
    std::string common_name;
    int days = 0;
    std::vector<std::pair<int, std::string>> extensions;
};

bool add_extension(X509* certificate, X509* issuer, int kind, const std::string& value) {
    X509V3_CTX context{};
    X509V3_set_ctx(&context, issuer, certificate, nullptr, nullptr, 0);
    X509_EXTENSION* extension = X509V3_EXT_nconf_nid(nullptr, &context, kind, value.c_str());
    const bool added = extension != nullptr && X509_add_ext(certificate, extension, -1) == 1;
    X509_EXTENSION_free(extension);
    return added;
}

// It is valid since yesterday, because the clock of a host may be behind ours.
bool fill_and_sign(const CertificateOrder& order, const KeyAndCertificate& own,
                   const KeyAndCertificate& signer) {
    X509* certificate = own.certificate.get();
    uint64_t serial = 0;
    const auto* name = reinterpret_cast<const unsigned char*>(order.common_name.c_str());
    bool good =
        RAND_bytes(reinterpret_cast<unsigned char*>(&serial), sizeof serial) == 1 &&
        X509_set_version(certificate, X509_VERSION_3) == 1 &&
        ASN1_INTEGER_set_uint64(X509_get_serialNumber(certificate), serial | 1) == 1 &&
        X509_time_adj_ex(X509_getm_notBefore(certificate), -1, 0, nullptr) != nullptr &&
        X509_time_adj_ex(X509_getm_notAfter(certificate), order.days, 0, nullptr) != nullptr &&
        X509_NAME_add_entry_by_txt(X509_get_subject_name(certificate), "CN", MBSTRING_ASC, name, -1,
                                   -1, 0) == 1 &&
        X509_set_issuer_name(certificate, X509_get_subject_name(signer.certificate.get())) == 1 &&
        X509_set_pubkey(certificate, own.key.get()) == 1;
    for (const auto& [kind, value] : order.extensions) {
        good = good && add_extension(certificate, signer.certificate.get(), kind, value);
    }
    return good && X509_sign(certificate, signer.key.get(), EVP_sha256()) > 0;
}

std::optional<Error> save_pem(const std::string& path, BIO* text) {
    BUF_MEM* memory = nullptr;
    BIO_get_mem_ptr(text, &memory);
    return this_machine()->write(path, {.bytes = std::string(memory->data, memory->length)});
}

// Without an authority, the certificate signs itself.
std::optional<Error> issue_certificate(const CertificateOrder& order,
                                       const KeyAndCertificate* authority) {
    const KeyAndCertificate own{{EVP_PKEY_Q_keygen(nullptr, nullptr, "EC", "P-256"), EVP_PKEY_free},
                                {X509_new(), X509_free}};
    const OwnedBio key(BIO_new(BIO_s_mem())), certificate(BIO_new(BIO_s_mem()));
    const bool good =
        own.key && own.certificate && fill_and_sign(order, own, authority ? *authority : own) &&
        PEM_write_bio_PrivateKey(key.get(), own.key.get(), nullptr, nullptr, 0, nullptr, nullptr) &&
        PEM_write_bio_X509(certificate.get(), own.certificate.get());
    if (!good) return Error{fmt::format("OpenSSL cannot make {}.pem", order.file)};
    if (auto error = save_pem(order.file + ".key", key.get())) return error;
    return save_pem(order.file + ".pem", certificate.get());
}

Result<KeyAndCertificate> load_or_make_authority(const Deployment& deployment) {
    const std::string file = deployment.tls + "/ca";
    if (!std::filesystem::exists(file + ".pem")) {
        const CertificateOrder order{
            .file = file,
            .common_name = fmt::format("Wavetank authority of cluster {}", deployment.cluster),
            .days = 3'650,
            .extensions = {{NID_basic_constraints, "critical,CA:true,pathlen:0"},
                           {NID_key_usage, "critical,keyCertSign,cRLSign"},
                           {NID_subject_key_identifier, "hash"}}};
        if (auto error = issue_certificate(order, nullptr)) return *error;
    }
    const OwnedBio key(BIO_new_file((file + ".key").c_str(), "r"));
    const OwnedBio certificate(BIO_new_file((file + ".pem").c_str(), "r"));
    KeyAndCertificate authority;
    if (key && certificate) {
        authority = {{PEM_read_bio_PrivateKey(key.get(), nullptr, nullptr, nullptr), EVP_PKEY_free},
                     {PEM_read_bio_X509(certificate.get(), nullptr, nullptr, nullptr), X509_free}};
    }
    if (authority.key && authority.certificate &&
        X509_check_private_key(authority.certificate.get(), authority.key.get()) == 1) {
        return authority;
    }
    return Error{fmt::format("{0}.key is not the key of {0}.pem", file)};
}

std::optional<Error> make_missing_certificate(const Deployment& deployment, const std::string& file,
                                              const CertificateName& name) {
    const std::string path = deployment.tls + "/" + file;
    if (std::filesystem::exists(path + ".pem")) return std::nullopt;
    const Result<KeyAndCertificate> authority = load_or_make_authority(deployment);
    if (!authority.ok()) {
        return Error{fmt::format("cannot make {}.pem: {}", path, authority.error().message)};
    }
    return issue_certificate(
        {.file = path,
         .common_name = fmt::format("{} of cluster {}", words_of(name), deployment.cluster),
         .days = 365,
         .extensions = {{NID_basic_constraints, "critical,CA:false"},
                        {NID_key_usage, "critical,digitalSignature"},
                        {NID_ext_key_usage, name.server ? "serverAuth,clientAuth" : "clientAuth"},
                        {NID_subject_alt_name, "URI:" + to_uri(name)}}},
        &authority.value());
}

}  // namespace

std::optional<Error> make_certificates(const Deployment& deployment) {
    const ClusterId cluster(deployment.cluster);
    for (const DeployedServer& server : deployment.servers) {
        auto error =
            make_missing_certificate(deployment, fmt::format("server-{}", server.id.value()),
                                     {.cluster = cluster, .server = server.id});
        if (error) return error;
    }
    return make_missing_certificate(
        deployment, "client", {.cluster = cluster, .client = "client", .rights = Rights::all()});
}

}  // namespace wavetank
