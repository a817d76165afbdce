package node

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/spelling"
	"github.com/thronggrid/throng/grid/core/metrics"
	"github.com/thronggrid/throng/shard/peer/mesh"
)

// clientTLS holds the client port's reloadable certificate.
type clientTLS struct {
	now atomic.Pointer[tls.Certificate]
}

// openClientTLS loads the client port's certificate. It returns nil if TLS is not configured.
func openClientTLS(c *config.Clients) (*clientTLS, error) {
	if c.TLSCertFile == "" {
		return nil, nil
	}
	t := new(clientTLS)
	return t, t.load(c)
}

// load reads the certificate files. It keeps a valid certificate if the new one is not valid now.
func (t *clientTLS) load(c *config.Clients) error {
	own, err := readKeyPair("--tls-cert-file", c.TLSCertFile, "--tls-key-file", c.TLSKeyFile)
	if err != nil {
		return err
	}
	current := func(c *x509.Certificate) bool {
		return time.Since(c.NotBefore) >= 0 && time.Until(c.NotAfter) > 0
	}
	if was := t.now.Load(); was != nil && current(was.Leaf) && !current(own.Leaf) {
		return fmt.Errorf("the certificate in --tls-cert-file is valid only from %v to %v",
			own.Leaf.NotBefore, own.Leaf.NotAfter)
	}
	t.now.Store(&own)
	return nil
}

// chain returns the DER certificates that clients receive, or nil if t is nil.
func (t *clientTLS) chain() []string {
	if t == nil {
		return nil
	}
	return nonEmpty(t.now.Load().Certificate...)
}

// config returns the client port's TLS configuration, or nil if t is nil.
func (t *clientTLS) config() *tls.Config {
	if t == nil {
		return nil
	}
	return &tls.Config{
		GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
			return t.now.Load(), nil
		},
		MinVersion: tls.VersionTLS12,
	}
}

// peerTLS returns the studio's own certificates for peers, if any, and lists the CA certificates.
func peerTLS(c *config.Cluster) (_ *mesh.Certificates, authorities []string, err error) {
	if c.TLSCertFile == "" {
		return nil, nil, nil
	}
	own, err := readKeyPair("--peer-tls-cert-file", c.TLSCertFile,
		"--peer-tls-key-file", c.TLSKeyFile)
	if err != nil {
		return nil, nil, err
	}
	if c.TLSCAFile == "" {
		return &mesh.Certificates{Own: own}, nil, nil
	}
	bundle, err := readPEM("--peer-tls-ca-file", c.TLSCAFile)
	if err != nil {
		return nil, nil, err
	}
	signers := x509.NewCertPool()
	if !signers.AppendCertsFromPEM(bundle) {
		return nil, nil, fmt.Errorf("there is no certificate in --peer-tls-ca-file %s", c.TLSCAFile)
	}
	for block, rest := pem.Decode(bundle); block != nil; block, rest = pem.Decode(rest) {
		authorities = append(authorities, string(block.Bytes))
	}
	// The issuer comes first, like an active key, so the status shows if a node is missing it.
	slices.Sort(authorities)
	chain := parseCertificates(nonEmpty(own.Certificate...))
	for i, der := range authorities {
		ca, err := x509.ParseCertificate([]byte(der))
		if err == nil && chain[len(chain)-1].CheckSignatureFrom(ca) == nil {
			authorities[0], authorities[i] = der, authorities[0]
			break
		}
	}
	return &mesh.Certificates{Own: own, Authorities: signers}, authorities, nil
}

// verifyOwn returns an error unless a node with the same CA file would accept this node.
func verifyOwn(t *mesh.Certificates) error {
	if t == nil || t.Authorities == nil {
		return nil
	}
	o := x509.VerifyOptions{Roots: t.Authorities, Intermediates: x509.NewCertPool()}
	own := &t.Own
	for _, cert := range parseCertificates(nonEmpty(own.Certificate[1:]...)) {
		o.Intermediates.AddCert(cert)
	}
	_, asServer := own.Leaf.Verify(o)
	o.KeyUsages = []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth}
	_, asClient := own.Leaf.Verify(o)
	return cmp.Or(asServer, asClient)
}

// parseCertificates parses DER certificates, and skips other data.
func parseCertificates(all []string) (parsed []*x509.Certificate) {
	for _, der := range all {
		if cert, err := x509.ParseCertificate([]byte(der)); err == nil {
			parsed = append(parsed, cert)
		}
	}
	return parsed
}

// certificate describes the certificate that expires first among those loaded from one file.
type certificate struct {
	key     string // the configuration key that names the file
	expires time.Time
	life    time.Duration
}

func (s *secrets) metrics(r *metrics.Registry) {
	for r, c := range metrics.Each(r, *cmp.Or(s.expiry.Load(), new([]certificate))) {
		r = r.With("key", c.key)
		r.Gauge("throng_certificate_expiry_timestamp_seconds", "Unix time at which the first of "+
			"the certificates loaded from this key's file expires.", c.expires.Unix())
		r.Gauge("throng_certificate_lifetime_seconds",
			"Total validity period of the certificate that expires first.", c.life)
	}
	r.Gauge("throng_secrets_stale", "1 if a key or certificate file could not be reloaded, so its "+
		"old value is in use.", s.stale.Load())
}

// noteExpiry publishes when the certificates in use expire, and warns of those that are overdue for
// renewal. The alert ThrongCertificateExpires has the same rule.
func (n *Node) noteExpiry() {
	var all []certificate
	note := func(key string, file []string) {
		certs := parseCertificates(file)
		if certs == nil {
			return
		}
		first := slices.MinFunc(certs,
			func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
		life, left := first.NotAfter.Sub(first.NotBefore), time.Until(first.NotAfter)
		all = append(all, certificate{key, first.NotAfter, life})
		if left < min(14*24*time.Hour, life/4) {
			n.log.Warn("a certificate has expired or expires soon: renew it", "key", key,
				"subject", first.Subject.String(), "expires", first.NotAfter)
		}
	}
	note("tls_cert_file", n.clientTLS.chain())
	note("peer_tls_cert_file", n.secrets.peerCert)
	note("peer_tls_ca_file", n.secrets.peerCAs)
	n.secrets.expiry.Store(&all)
}

// readKeyPair reads a certificate and its key. The flag names are used in errors.
func readKeyPair(certFlag, certFile, keyFlag, keyFile string) (own tls.Certificate, err error) {
	cert, err := readPEM(certFlag, certFile)
	if err != nil {
		return own, err
	}
	key, err := readPEM(keyFlag, keyFile)
	if err != nil {
		return own, err
	}
	if own, err = tls.X509KeyPair(cert, key); err != nil {
		return own, fmt.Errorf("read %s and %s: %w", certFlag, keyFlag, err)
	}
	return own, nil
}

// readPEM reads a PEM file. The flag name is used in errors.
func readPEM(flag, file string) ([]byte, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", flag, err)
	}
	text, err := spelling.Text(data)
	if err != nil || !bytes.Contains(text, []byte("-----BEGIN")) {
		return nil, fmt.Errorf("%s %s is not PEM: convert a certificate with 'openssl x509 "+
			"-inform DER -in … -out …', or a key with 'openssl pkey'", flag, file)
	}
	// Go's parsers skip an incomplete block, which would drop the end of a half-written chain.
	rest := text
	for block := new(pem.Block); block != nil; {
		block, rest = pem.Decode(rest)
	}
	if bytes.Contains(rest, []byte("-----BEGIN")) || bytes.HasPrefix(rest, []byte("-")) {
		return nil, fmt.Errorf("%s %s ends with an incomplete PEM block", flag, file)
	}
	return text, nil
}
