package node

import (
	"crypto/x509"
	"errors"
	"os"

	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/secret"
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

// readProviderSecrets returns the lines of an optional secret file.
func readProviderSecrets(file string) ([]string, error) {
	if file == "" {
		return nil, nil
	}
	lines, err := secret.ReadLines(file)
	if err == nil && len(lines) == 0 {
		err = errors.New("the file is empty")
	}
	return lines, withoutPath(err)
}

// readProviderFile parses an optional file with credentials.
func readProviderFile[T any](file string, parse func([]byte) (T, error)) (none T, _ error) {
	if file == "" {
		return none, nil
	}
	data, err := os.ReadFile(file)
	if err != nil {
		return none, withoutPath(err)
	}
	return parse(data)
}

// withoutPath removes the file name from an error. Nakama's settings hold secrets instead of file
// names, so an operator may have put the secret itself there.
func withoutPath(err error) error {
	if e, ok := errors.AsType[*os.PathError](err); ok {
		return e.Err
	}
	return err
}
