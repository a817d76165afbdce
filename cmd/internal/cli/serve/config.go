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
	groups := append([]cli.FlagGroup{{Heading: "Flags"}}, cli.ConfigFlagGroups()...)
	cli.GroupFlags(cmd, groups...)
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
		keys = append(keys, shownKey{k.Name, k.Redacted(), origin, k.Default(), k.Reloadable})
	}
	return cli.PrintIndentedJSON(w, struct {
		Keys []shownKey `json:"keys"`
	}{keys})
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
