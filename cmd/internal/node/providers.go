package node

import (
	"crypto/x509"
	"errors"
	"os"

	"github.com/thronggrid/throng/cmd/internal/config"
)

// providerRoots reads provider_roots_file. It returns nil if that key is not set.
func providerRoots(c *config.Config) (*x509.CertPool, error) {
	if c.Providers.RootsFile == "" {
		return nil, nil
	}
	roots := x509.NewCertPool()
	pem, err := os.ReadFile(c.Providers.RootsFile)
	if err == nil && !roots.AppendCertsFromPEM(pem) {
		err = errors.New("the file contains no PEM certificate")
	}
	if err != nil {
		return nil, config.Mistakes{c.FileError("provider_roots_file", err)}
	}
	return roots, nil
}
