package keys

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"io"
	"math/big"
	"net"
	"os"
	"regexp"
	"strings"
	"time"

	"github.com/thronggrid/throng/cmd/internal/cli/exit"
)

const selfSignedLife = 365 * 24 * time.Hour

// selfSigned generates a self-signed certificate for hosts and its key, both PEM-encoded.
func selfSigned(hosts []string) (cert, key string, err error) {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return "", "", fmt.Errorf("generate a key: %w", err)
	}
	serial, err := rand.Int(rand.Reader, new(big.Int).Lsh(big.NewInt(1), 127))
	if err != nil {
		return "", "", fmt.Errorf("generate a serial number: %w", err)
	}
	now := time.Now()
	template := &x509.Certificate{
		SerialNumber: serial, Subject: pkix.Name{CommonName: hosts[0]},
		NotBefore: now.Add(-time.Hour), NotAfter: now.Add(selfSignedLife), // allow clock skew
		KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign,
		IsCA:     true, BasicConstraintsValid: true, // so that clients can add it as a root
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
	}
	for _, h := range hosts {
		if ip := net.ParseIP(h); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, h)
		}
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &private.PublicKey, private)
	if err != nil {
		return "", "", fmt.Errorf("create a certificate for %q: %w", hosts, err)
	}
	secret, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		return "", "", fmt.Errorf("encode the private key: %w", err)
	}
	text := func(kind string, b []byte) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: b}))
	}
	return text("CERTIFICATE", der), text("PRIVATE KEY", secret), nil
}

// hostName matches a DNS name for a certificate. The last label must not be numeric.
var hostName = regexp.MustCompile(`^(\*\.)?([\w-]+\.)*[\w-]*[A-Za-z_-][\w-]*$`)

// certHosts validates the --tls hosts and normalizes them to the form that clients verify.
func certHosts(texts []string) ([]string, error) {
	var hosts []string
	for _, text := range texts {
		host := strings.TrimSuffix(strings.TrimSpace(text), ".")
		if inner, ok := strings.CutPrefix(host, "["); ok && strings.HasSuffix(inner, "]") {
			host = strings.TrimSuffix(inner, "]")
		}
		if net.ParseIP(host) == nil && !hostName.MatchString(host) {
			return nil, notCertHost(text)
		}
		hosts = append(hosts, host)
	}
	if len(hosts) == 0 {
		return nil, notCertHost("")
	}
	return hosts, nil
}

func notCertHost(text string) error {
	return exit.Usagef("--tls %q: want comma-separated host names or IP addresses without scheme "+
		"or port, such as localhost,127.0.0.1", text)
}

// warnUncoveredHosts warns about hosts that an existing certificate does not cover. An unreadable
// certificate covers none.
func warnUncoveredHosts(stderr io.Writer, file string, hosts []string) {
	cert := new(x509.Certificate)
	if text, err := os.ReadFile(file); err == nil {
		if block, _ := pem.Decode(text); block != nil {
			if found, err := x509.ParseCertificate(block.Bytes); err == nil {
				cert = found
			}
		}
	}
	var missing []string
	for _, host := range hosts {
		if cert.VerifyHostname(host) != nil {
			missing = append(missing, host)
		}
	}
	if len(missing) > 0 {
		fmt.Fprintf(stderr, "%s is not valid for %s: to generate a new certificate, move it and "+
			"tls.key away and run this again\n", file, strings.Join(missing, ", "))
	}
}
