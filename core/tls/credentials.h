// Credentials: the certificate and key of this process, and the authority that has signed the
// certificates of the others; all from PEM files.
//
// TLS 1.3 only; both sides show a certificate; nothing is remembered from one connection to the
// next. When the files change, later connections use the new ones, so certificates can be renewed
// without a restart. If the new files cannot be used, the old certificate stays in use, and they
// are tried again for each connection.
#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <string>

#include "core/base/result.h"
#include "core/tls/certificate_name.h"
#include "core/tls/tls_channel.h"

namespace wavetank {

struct TlsFiles {
    std::string authority;  // the certificates that must have signed those of the others
    std::string
        certificate;  // ours, followed by intermediate certificates up to the authority, if any
    std::string key;  // for the first certificate; only its owner and group may read it

    // `directory`/ca.pem, NAME.pem and NAME.key, as created by tools/test-ca.
    static TlsFiles in(const std::string& directory, const std::string& name);
};

class Credentials {
 public:
    // Loads the files. An error says which file cannot be used, and why.
    static Result<std::shared_ptr<Credentials>> load(TlsFiles files);
    ~Credentials();
    Credentials(const Credentials&) = delete;
    Credentials& operator=(const Credentials&) = delete;

    // The name in our certificate when `load` was called. Renewed certificates must have the same
    // name.
    const CertificateName& name() const { return name_; }
    // "server 2 of cluster 4711, valid until Nov 25 21:53:07 2027 GMT"; also says if it has
    // expired.
    std::string description() const;
    // Why a side that has our authority's file would refuse our certificate now; empty if it would
    // not. That is no error, because the others may have another file.
    std::string flaw() const;

    // Creates one end of a connection. Can be called from any thread.
    std::unique_ptr<TlsChannel> channel(TlsChannel::Side side);
    // `tell` is called when the files have changed, with the result of loading them. It runs in the
    // thread that requested a channel.
    void on_renewal(std::function<void(const std::string& line)> tell);

 private:
    struct Loaded;
    Credentials(TlsFiles files, std::shared_ptr<const Loaded> loaded);
    static Result<std::shared_ptr<const Loaded>> read(const TlsFiles& files);
    void renew();
    std::string objection_to(const Loaded& renewed) const;

    const TlsFiles files_;
    const CertificateName name_;
    mutable std::mutex mutex_;  // protects the fields below
    std::shared_ptr<const Loaded> loaded_;
    std::string seen_;     // state of the files when they were last loaded
    std::string problem_;  // with the files at that time; empty if they are in use
    std::function<void(const std::string&)> tell_;
};

}  // namespace wavetank
