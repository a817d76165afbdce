// Package keys implements "throng keys", which generates secrets and test certificates.
package keys

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/datadir"
	"github.com/thronggrid/throng/cmd/internal/secret"
	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/netio/credential"
)

const keysHelp = `Generate a node's secrets in DIR: server.key, token.keys, admin.token, and
cluster.secret, which all nodes of a cluster share.

The files are readable only by their owner, and existing files are kept. The
command prints the matching flags for 'throng serve', which a node needs in
order to listen on a non-loopback address. Back up the directory and protect it
like a password: your backend cannot log in without the server key.

With --tls it also generates tls.pem and tls.key, a self-signed test certificate
for the given hosts. It is valid for a year, and clients must be configured to
trust it. To renew it or change its hosts, move both files away first.`

// New returns the keys command.
func New() *cobra.Command {
	var tlsHosts []string
	cmd := &cobra.Command{
		Use:     "keys DIR",
		Short:   "Generate a node's secrets",
		Long:    keysHelp,
		Example: "  throng keys ./keys\n  throng serve --client-addr :7400 $(throng keys ./keys)",
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) != 1 || args[0] == "" {
				return exit.Usagef("want one directory for the keys")
			}
			if err := config.CheckDir(args[0]); err != nil {
				return exit.Usagef("%s: %w", args[0], err)
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("tls") {
				var err error
				if tlsHosts, err = certHosts(tlsHosts); err != nil {
					return err
				}
			}
			return Make(args[0], tlsHosts, cmd.OutOrStdout(), cmd.ErrOrStderr())
		},
	}
	cmd.Flags().StringSliceVar(&tlsHosts, "tls", nil,
		"generate a test certificate for these `hosts` (names or IP addresses)")
	return cmd
}

// Make creates the missing secret files in dir, and prints the "throng serve" flags that refer
// to them. It keeps relative paths relative, because an absolute path might contain spaces that the
// shell would split on.
func Make(dir string, tlsHosts []string, stdout, stderr io.Writer) error {
	if err := disk.MakeDir(disk.Owned(vfs.Default, dir), dir); err != nil {
		return datadir.WithOwnerAdvice(fmt.Errorf("create the key directory: %w", err))
	}
	type secretFile struct{ base, flag, text string }
	files := []secretFile{
		{secret.Server.Base, "--server-key-file", secret.Generate()},
		{"token.keys", "--token-keys-file", credential.GenerateKeys()},
		{secret.Admin.Base, "--admin-token-file", secret.Generate()},
		{secret.Cluster.Base, "--cluster-secret-file", secret.Generate()},
	}
	const certBase, certKeyBase = "tls.pem", "tls.key"
	certFile := filepath.Join(dir, certBase)
	if len(tlsHosts) > 0 {
		if err := checkPair(certFile, filepath.Join(dir, certKeyBase)); err != nil {
			return err
		}
		cert, key, err := selfSigned(tlsHosts)
		if err != nil {
			return err
		}
		files = append(files, secretFile{certBase, "--tls-cert-file", cert},
			secretFile{certKeyBase, "--tls-key-file", key})
	}
	var flags []string
	for _, s := range files {
		file := filepath.Join(dir, s.base)
		made, err := secret.Create(file, s.text)
		if err != nil {
			return datadir.WithOwnerAdvice(fmt.Errorf("create %s: %w", file, err))
		}
		if made {
			fmt.Fprintf(stderr, "created %s\n", file)
		} else {
			fmt.Fprintf(stderr, "kept %s, which already exists\n", file)
		}
		flags = append(flags, s.flag, file)
	}
	if len(tlsHosts) > 0 {
		warnUncoveredHosts(stderr, certFile, tlsHosts)
	}
	if strings.ContainsAny(dir, " \t") {
		fmt.Fprintf(stderr, "%q has a space, where the shell would split $(throng keys …): "+
			"choose another directory, or quote each path\n", dir)
	}
	fmt.Fprintln(stdout, strings.Join(flags, " "))
	return nil
}

// checkPair returns an error if only one of the certificate and its key exists, because a newly
// generated counterpart would not match.
func checkPair(cert, key string) error {
	_, certErr := os.Lstat(cert)
	_, keyErr := os.Lstat(key)
	there, missing := cert, key
	switch noCert := errors.Is(certErr, fs.ErrNotExist); {
	case noCert == errors.Is(keyErr, fs.ErrNotExist):
		return nil
	case noCert:
		there, missing = key, cert
	}
	return fmt.Errorf("%s exists without %s: restore the missing file, or move the other away to "+
		"generate a new pair", there, missing)
}
