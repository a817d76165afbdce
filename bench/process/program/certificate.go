package program

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"
)

// PeerCertificate creates a self-signed certificate for 127.0.0.1. It returns the server flags that
// make nodes use the certificate for TLS between peers.
func PeerCertificate(t testing.TB) []string {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	Must(t, err)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), IsCA: true, BasicConstraintsValid: true,
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		Subject:     pkix.Name{CommonName: "127.0.0.1"}, // Godot cannot read a certificate without one
		IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	Must(t, err)
	private, err := x509.MarshalPKCS8PrivateKey(key)
	Must(t, err)
	write := func(base, kind string, der []byte) string {
		file := filepath.Join(t.TempDir(), base)
		Must(t, os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}), 0o600))
		return file
	}
	public := write("peer.pem", "CERTIFICATE", certificate)
	return []string{"--peer-tls-cert-file", public, "--peer-tls-ca-file", public,
		"--peer-tls-key-file", write("peer.key", "PRIVATE KEY", private)}
}
