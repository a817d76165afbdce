package node

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/spelling"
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
	_, err := t.load(c)
	return t, err
}

// load reads the certificate files. It returns the certificate if it has changed, and nil
// otherwise.
func (t *clientTLS) load(c *config.Clients) (renewed *x509.Certificate, err error) {
	own, err := readKeyPair("--tls-cert-file", c.TLSCertFile, "--tls-key-file", c.TLSKeyFile)
	if err != nil {
		return nil, err
	}
	was := t.now.Swap(&own)
	if was != nil && slices.EqualFunc(was.Certificate, own.Certificate, bytes.Equal) {
		return nil, nil
	}
	return own.Leaf, nil
}

// warnExpired logs a warning if the certificate has expired.
func (t *clientTLS) warnExpired(log *slog.Logger) {
	if t == nil {
		return
	}
	if leaf := t.now.Load().Leaf; time.Now().After(leaf.NotAfter) {
		log.Warn("the client port's certificate has expired; clients will reject it",
			"expired", leaf.NotAfter)
	}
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

// peerTLS returns the TLS configuration between nodes and its CA certificates, or nil without TLS.
func peerTLS(c *config.Cluster) (_ *tls.Config, authorities []string, err error) {
	if c.TLSCertFile == "" {
		return nil, nil, nil
	}
	own, err := readKeyPair("--peer-tls-cert-file", c.TLSCertFile,
		"--peer-tls-key-file", c.TLSKeyFile)
	if err != nil {
		return nil, nil, err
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
	slices.Sort(authorities)
	return &tls.Config{
		Certificates: []tls.Certificate{own}, RootCAs: signers, ClientCAs: signers,
		ClientAuth: tls.RequireAndVerifyClientCert, MinVersion: tls.VersionTLS13,
	}, authorities, nil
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
	return text, nil
}
