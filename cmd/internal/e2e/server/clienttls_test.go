package server_test

import (
	"crypto/tls"
	"crypto/x509"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/thronggrid/throng/bench/process/program"
	"github.com/thronggrid/throng/netio/client"
)

// writeCertificate writes a new certificate and its key to files, and returns a pool that trusts it.
func writeCertificate(t *testing.T, cert, key string) *x509.CertPool {
	t.Helper()
	dir := t.TempDir()
	program.Run(t, "keys", "--tls", "localhost,127.0.0.1", dir)
	program.Must(t, os.Rename(filepath.Join(dir, "tls.pem"), cert), os.Rename(filepath.Join(dir, "tls.key"), key))
	public, err := os.ReadFile(cert)
	program.Must(t, err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(public)
	return roots
}

// TestClientTLS checks that a node serves TLS, and picks up a renewed certificate without a signal.
func TestClientTLS(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	cert, key := filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
	roots := writeCertificate(t, cert, key)
	addr, _ := program.Start(t, filepath.Join(dir, "data"),
		"--tls-cert-file", cert, "--tls-key-file", key)
	dial := func(o client.Options) error {
		o.Credential = client.Custom("somebody")
		c, err := program.Dial(t.Context(), addr, o)
		if err == nil {
			c.Close()
		}
		return err
	}
	if err := dial(client.Options{TLS: &tls.Config{RootCAs: roots}}); err != nil {
		t.Error(err)
	}
	if err := dial(client.Options{}); err == nil {
		t.Error("a client that speaks no TLS is served")
	}
	renewed := writeCertificate(t, cert, key)
	program.Eventually(t, "the renewed certificate", func() bool {
		return dial(client.Options{TLS: &tls.Config{RootCAs: renewed}}) == nil
	})
}

// TestReloadSaysRenewed checks that a reload logs a renewed certificate with its expiry, and otherwise logs that
// nothing changed.
func TestReloadSaysRenewed(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	cert, key := filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem")
	writeCertificate(t, cert, key)
	log, process := startLogged(t, filepath.Join(dir, "data"), "--tls-cert-file", cert, "--tls-key-file", key)
	writeCertificate(t, cert, key)
	for _, want := range []string{`the certificate for clients","expires":"20`, "nothing has changed"} {
		program.Must(t, process.Signal(syscall.SIGHUP))
		for log.Scan() && !strings.Contains(log.Text(), "reloaded") {
		}
		if !strings.Contains(log.Text(), want) {
			t.Errorf("the log says %q, want %q", log.Text(), want)
		}
	}
}
