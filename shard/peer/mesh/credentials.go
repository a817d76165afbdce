package mesh

import (
	"crypto/ed25519"
	"crypto/hkdf"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"math/big"
)

// Certificates holds a studio's own certificates.
type Certificates struct {
	// Own is shown to peers, both when dialling and when accepting.
	Own tls.Certificate
	// Authorities, if set, must have signed the certificate of every peer. Nodes can change to
	// certificates one at a time, by all getting Own before any gets Authorities.
	Authorities *x509.CertPool
}

// required reports whether peers must have certificates. It returns false if c is nil.
func (c *Certificates) required() bool { return c != nil && c.Authorities != nil }

// credentials holds the secrets and TLS configuration that authenticate a handshake.
type credentials struct {
	// secrets lists the accepted cluster secrets. The first is used for dialling. If the nodes
	// authenticate with certificates only, the list holds one empty secret.
	secrets [][]byte
	tls     *tls.Config
	// verifies is set if TLS verifies the peer's certificate.
	verifies bool
}

// SetCredentials replaces Options.Secret, ExtraSecret and Certificates. An established connection
// is closed unless its peer has proved one of the two secrets. Certificates are not checked again.
func (m *Mesh) SetCredentials(secret, extra []byte, certificates *Certificates) error {
	o := m.o
	o.Secret = secret
	o.ExtraSecret = extra
	o.Certificates = certificates
	if err := o.validate(); err != nil {
		return err
	}
	c, err := o.credentials()
	if err != nil {
		return err
	}
	m.credentials.Store(c)
	for _, n := range *m.nodes.Load() {
		for _, l := range n.links {
			l.followCredentials()
		}
	}
	return nil
}

func (o *Options) credentials() (*credentials, error) {
	c := &credentials{secrets: [][]byte{o.Secret}, verifies: o.Certificates.required()}
	if len(o.ExtraSecret) > 0 {
		c.secrets = append(c.secrets, o.ExtraSecret)
	}
	c.tls = &tls.Config{
		MinVersion: tls.VersionTLS13,
		// Without authorities, the proofs of the secret authenticate the session: see sessionKeys.
		InsecureSkipVerify: !c.verifies,
		// A resumed session would skip the certificates, which may have been replaced.
		SessionTicketsDisabled: true,
		// Small records only help a browser to begin rendering.
		DynamicRecordSizingDisabled: true,
	}
	if c.verifies {
		c.tls.RootCAs = o.Certificates.Authorities
		c.tls.ClientCAs = o.Certificates.Authorities
		c.tls.ClientAuth = tls.RequireAndVerifyClientCert
	}
	if o.Certificates != nil {
		c.tls.Certificates = []tls.Certificate{o.Certificates.Own}
		return c, nil
	}
	placeholder, err := newPlaceholder(o.Random)
	if err != nil {
		return nil, fmt.Errorf("mesh: create a TLS key: %w", err)
	}
	c.tls.Certificates = []tls.Certificate{placeholder}
	return c, nil
}

// placeholderName is the subject of a node without a certificate of its own.
const placeholderName = "Throng node without peer_tls_cert_file"

// newPlaceholder returns the certificate that TLS needs from the accepting side. Nobody verifies
// it, so it has no dates or host names. Its key is random: one derived from the cluster secret
// would let anybody who connects test guesses at the secret offline.
func newPlaceholder(random func([]byte)) (tls.Certificate, error) {
	seed := make([]byte, ed25519.SeedSize)
	random(seed)
	key := ed25519.NewKeyFromSeed(seed)
	template := &x509.Certificate{SerialNumber: big.NewInt(1),
		Subject: pkix.Name{CommonName: placeholderName}}
	// An Ed25519 signature needs no randomness.
	der, err := x509.CreateCertificate(nil, template, template, key.Public(), key)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}, err
}

// sessionKeys derives a key for the proofs from each cluster secret. The keys are valid only in
// this TLS session. Somebody who decrypts the traffic on the path has a different session with each
// node, and so cannot pass one node's proof to the other.
func (c *credentials) sessionKeys(session *tls.Conn) ([][]byte, error) {
	state := session.ConnectionState()
	binding, err := state.ExportKeyingMaterial("EXPORTER-Channel-Binding", nil, sha256.Size)
	if err != nil {
		return nil, err
	}
	keys := make([][]byte, len(c.secrets))
	for i, secret := range c.secrets {
		keys[i], err = hkdf.Key(sha256.New, secret, binding, "throng node", sha256.Size)
		if err != nil {
			return nil, err
		}
	}
	return keys, nil
}
