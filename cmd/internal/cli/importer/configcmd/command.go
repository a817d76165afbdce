// Package configcmd implements "throng import config", which converts Nakama's configuration.
package configcmd

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/cli/keys"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/secret"
)

const help = `Convert Nakama's YAML configuration, and print Throng's. If you start Nakama with
several files or with flags, pass them all in the same order, with the flags
after --.

Every key that is dropped or changed is explained on standard error, and in
comments at the end of the output. Read the notes under "Review": they list
what can change how your game behaves.

Throng reads secrets from files. The command saves Nakama's secrets in
--keys-dir, generates the node's own secrets there, and never overwrites a file.
The output still contains runtime.env and runtime.http_key, so keep it private.`

// New returns the config command.
func New() *cobra.Command {
	var keysDir string
	cmd := &cobra.Command{
		Use:   "config FILE... [-- NAKAMA_FLAGS]",
		Short: "Convert Nakama's configuration file",
		Long:  help,
		Example: "  throng import config nakama.yml > throng.yaml\n" +
			"  throng import config local.yml -- --socket.server_key mygame > throng.yaml",
		RunE: func(cmd *cobra.Command, args []string) error {
			files, flags := args, []string(nil)
			if n := cmd.ArgsLenAtDash(); n >= 0 {
				files, flags = args[:n], args[n:]
			}
			if len(args) == 0 {
				return exit.Usagef("want Nakama's configuration file")
			}
			if err := config.CheckDir(keysDir); err != nil {
				return exit.Usagef("--keys-dir: %w", err)
			}
			return run(files, flags, keysDir, cmd.OutOrStdout(), cmd.ErrOrStderr())
		},
	}
	cmd.Flags().StringVar(&keysDir, "keys-dir", "keys", "`directory` to save secrets in")
	return cmd
}

func run(files, flags []string, keysDir string, stdout, stderr io.Writer) error {
	from := settings{}
	for _, file := range files {
		if err := from.readFile(file); err != nil {
			return fmt.Errorf("read %s: %w", file, err)
		}
	}
	if err := from.readFlags(flags); err != nil {
		return exit.AsUsage(err)
	}
	c, err := convert(from, keysDir)
	if err != nil {
		return err
	}
	if err := keys.Make(keysDir, nil, io.Discard, stderr); err != nil {
		return err
	}
	for base, text := range c.secrets {
		if err := saveSecret(filepath.Join(keysDir, base), text, stderr); err != nil {
			return err
		}
	}
	var text strings.Builder
	text.WriteString(c.to.ChangedYAML())
	notes := section("Dropped", c.dropped) + section("Review", c.review)
	fmt.Fprint(stderr, notes)
	for line := range strings.Lines(notes) {
		text.WriteString(strings.TrimSpace("# "+line) + "\n")
	}
	_, err = io.WriteString(stdout, text.String())
	return err
}

func section(title string, notes []string) (text string) {
	if len(notes) > 0 {
		text = "\n" + title + ":\n"
	}
	for _, note := range notes {
		text += "  " + cli.Plain(note) + "\n"
	}
	return text
}

// saveSecret creates a secret file. It fails if the file exists with different contents.
func saveSecret(file, text string, stderr io.Writer) error {
	made, err := secret.Create(file, text)
	if err != nil {
		return fmt.Errorf("create %s: %w", file, err)
	}
	if made {
		fmt.Fprintf(stderr, "created %s\n", file)
		return nil
	}
	old, err := os.ReadFile(file)
	if err == nil && string(old) != text {
		return fmt.Errorf("%s holds a different secret: move it away, or use another --keys-dir",
			file)
	}
	return err
}
