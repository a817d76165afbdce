package serve

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/node"
)

const configHelp = `Show, check and document a node's configuration.

Each key can be set in a YAML file (--config or THRONG_CONFIG), in the
environment, or with a flag of 'throng serve': client_addr, THRONG_CLIENT_ADDR,
--client-addr. Flags override the environment, which overrides the file.`

// NewConfig returns the config command.
func NewConfig() *cobra.Command {
	group := cli.Group("config", "Show, check and document the configuration", configHelp)
	group.Example = `  throng config show --origin
  throng config check throng.yaml
  throng config doc > throng.yaml`
	group.AddCommand(newConfigShow(), newConfigCheck(), newConfigDoc())
	return group
}

func newConfigShow() *cobra.Command {
	var (
		flags  *config.Flags
		origin bool
		output string
	)
	cmd := &cobra.Command{
		Use:   "show",
		Short: "Show the effective configuration",
		Long: "Show the configuration that 'throng serve' would use with the same file,\n" +
			"environment and flags. Secret files are listed by name and are not read.",
		Example: "  throng config show --config throng.yaml --origin\n" +
			"  throng config show -o json",
		Args: cli.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := cli.CheckOutput(output); err != nil {
				return err
			}
			c, err := loadConfig(flags.Sources(os.Environ()))
			if err != nil {
				return err
			}
			if output == "json" {
				return showJSON(cmd.OutOrStdout(), c)
			}
			return showTable(cmd.OutOrStdout(), c, origin)
		},
	}
	flags = config.AddFlags(cmd.Flags())
	cmd.Flags().BoolVar(&origin, "origin", false, "show where each value comes from")
	cli.AddOutput(cmd, &output)
	return cmd
}

func showTable(w io.Writer, c *config.Config, origin bool) error {
	table := cli.NewTable(w)
	for _, k := range c.Keys() {
		value := cmp.Or(k.Redacted(), `""`)
		if origin {
			fmt.Fprintf(table, "%s\t%s\t%s\n", k.Name, value, c.Origin(k.Name).Of(k.Name))
		} else {
			fmt.Fprintf(table, "%s\t%s\n", k.Name, value)
		}
	}
	return table.Flush()
}

// shownKey is one configuration key in the output of "throng config show -o json".
type shownKey struct {
	Key        string `json:"key"`
	Value      string `json:"value"`
	Origin     string `json:"origin"`
	Default    string `json:"default"`
	Reloadable bool   `json:"reloadable"`
}

func showJSON(w io.Writer, c *config.Config) error {
	var keys []shownKey
	for _, k := range c.Keys() {
		origin := c.Origin(k.Name).Of(k.Name)
		for _, name := range []string{k.Name, k.OldName} { // tools may look up either name
			if name != "" {
				keys = append(keys, shownKey{name, k.Redacted(), origin, k.Default(), k.Reloadable})
			}
		}
	}
	return cli.PrintIndentedJSON(w, struct {
		Keys []shownKey `json:"keys"`
	}{keys})
}

func newConfigCheck() *cobra.Command {
	var output string
	cmd := &cobra.Command{
		Use:   "check FILE",
		Short: "Check a configuration file",
		Long: "Validate a configuration file, ignoring the environment. Secret files that it\n" +
			"refers to are also checked if they exist on this machine. Each error is reported\n" +
			"with its line number, and the exit code is then 2.",
		Example: "  throng config check throng.yaml\n  throng config check throng.yaml -o json",
		Args:    cli.Args(1, "want one file to check"),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := cli.CheckOutput(output); err != nil {
				return err
			}
			c, err := loadToServe(cmd.Context(), config.Sources{File: args[0]})
			if err == nil {
				err = usageOf(node.CheckSecrets(c))
			}
			if output == "json" {
				return errors.Join(checkedJSON(cmd.OutOrStdout(), err), err)
			}
			if err == nil {
				_, err = fmt.Fprintf(cmd.OutOrStdout(), "%s is valid\n", args[0])
			}
			return err
		},
	}
	cli.AddOutput(cmd, &output)
	return cmd
}

// checkedMistake is one validation error in the output of "throng config check -o json".
type checkedMistake struct {
	File string `json:"file"`
	Line int    `json:"line,omitempty"` // omitted if the error has no specific line
	Text string `json:"text"`           // includes the file name and line
}

// checkedJSON prints the validation result as JSON. It prints nothing if the file could not be
// read.
func checkedJSON(w io.Writer, err error) error {
	var wrong config.Mistakes
	if err != nil && !errors.As(err, &wrong) {
		return nil
	}
	mistakes := []checkedMistake{}
	for _, m := range wrong {
		mistakes = append(mistakes, checkedMistake{m.Origin.File, m.Origin.Line, m.String()})
	}
	return cli.PrintIndentedJSON(w, struct {
		OK       bool             `json:"ok"`
		Errors   []checkedMistake `json:"errors"`
		Mistakes []checkedMistake `json:"mistakes"` // deprecated alias of Errors
	}{len(mistakes) == 0, mistakes, mistakes})
}

func newConfigDoc() *cobra.Command {
	var markdown bool
	cmd := &cobra.Command{
		Use:   "doc",
		Short: "Print a configuration file with all keys and their defaults",
		Long: "Print a commented YAML file with all keys and their defaults, to use as a\n" +
			"starting point.",
		Example: "  throng config doc > throng.yaml\n  throng config doc --markdown",
		Args:    cli.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			text := config.Default().YAML()
			if markdown {
				text = config.Markdown()
			}
			_, err := io.WriteString(cmd.OutOrStdout(), text)
			return err
		},
	}
	cmd.Flags().BoolVar(&markdown, "markdown", false,
		"print the Markdown reference page instead")
	return cmd
}

// loadConfig loads a configuration, and returns a usage error if it is invalid.
func loadConfig(s config.Sources) (*config.Config, error) {
	c, err := config.Load(s)
	return c, asUsage(err)
}

// asUsage marks err as a usage error if an invalid configuration caused it.
func asUsage(err error) error {
	if errors.As(err, new(config.Mistakes)) {
		return exit.AsUsage(err)
	}
	return err
}

// loadToServe loads and validates a configuration for "throng serve". It also returns an error if a
// port is reachable from the network and uses auto-generated secrets.
func loadToServe(ctx context.Context, s config.Sources) (*config.Config, error) {
	c, err := loadConfig(s)
	if err != nil {
		return nil, err
	}
	return c, usageOf(c.Exposure(config.Resolver(ctx)))
}

func usageOf(wrong config.Mistakes) error {
	if len(wrong) > 0 {
		return exit.AsUsage(wrong)
	}
	return nil
}
