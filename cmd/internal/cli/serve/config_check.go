package serve

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/node"
)

const checkHelp = `Validate a configuration file, ignoring the environment. Secret files that it
refers to are also checked if they exist on this machine. Each error is reported
with its line number, and the exit code is then 2.

With --connect, also use the database, the scripts' database, the store for
backups, the mail server and the webhook as a node would. The environment and
the configuration flags of 'throng serve' then apply, and FILE is optional. It
changes no game data. The exit code is 1 if a service fails.`

type checkCommand struct {
	flags          *config.Flags
	connect        bool
	mailTo, output string
}

func newConfigCheck() *cobra.Command {
	var c checkCommand
	cmd := &cobra.Command{
		Use:   "check FILE",
		Short: "Check a configuration file, and the services that it names",
		Long:  checkHelp,
		Example: "  throng config check throng.yaml -o json\n" +
			"  throng config check throng.yaml --connect --mail-to me@example.com",
		Args: func(cmd *cobra.Command, args []string) error {
			if c.connect && len(args) == 0 {
				return nil
			}
			return cli.Args(1, "want one file to check")(cmd, args)
		},
		RunE: c.run,
	}
	c.flags = config.AddFlags(cmd.Flags())
	cmd.Flags().VisitAll(func(f *pflag.Flag) { f.Hidden = true }) // 'throng serve' lists them
	cmd.Flags().BoolVar(&c.connect, "connect", false, "try the configured services")
	cmd.Flags().StringVar(&c.mailTo, "mail-to", "",
		"with --connect: send a test e-mail to this `address`")
	cli.AddOutput(cmd, &c.output)
	return cmd
}

func (c *checkCommand) run(cmd *cobra.Command, args []string) error {
	if err := cli.CheckOutput(c.output); err != nil {
		return err
	}
	sources, out := c.flags.Sources(nil), cmd.OutOrStdout()
	if c.connect {
		sources = c.flags.Sources(os.Environ())
	}
	if len(args) > 0 {
		sources.File = args[0]
	}
	loaded, err := loadToServe(cmd.Context(), sources)
	if err == nil {
		err = usageOf(node.CheckSecrets(loaded))
	}
	if err == nil && c.mailTo != "" && (!c.connect || loaded.Mail.URL == "") {
		return exit.Usagef("--mail-to needs --connect and smtp_url")
	}
	if err == nil && c.connect {
		err = usageOf(node.CheckFilesExist(loaded))
	}
	var services []node.ServiceResult
	if err == nil && c.connect {
		// An interrupted check must still clean up.
		ctx, stop := signal.NotifyContext(cmd.Context(), os.Interrupt, syscall.SIGTERM)
		defer stop()
		services = node.ServiceCheck{Config: loaded, Version: cmd.Root().Version, MailTo: c.mailTo}.
			Run(ctx)
	}
	switch {
	case c.output == "json":
		err = errors.Join(checkedJSON(out, err, services), err)
	case services != nil:
		err = printServices(out, services)
	case err == nil:
		_, err = fmt.Fprintf(out, "%s is valid\n", sources.File)
	}
	return errors.Join(err, servicesError(services))
}

func printServices(w io.Writer, all []node.ServiceResult) error {
	t := cli.NewTable(w)
	for _, r := range all {
		switch r.Status {
		case node.ServiceOK:
			fmt.Fprintf(t, "%s\tOK\tround trip %.2f ms: %s\n", r.Key, 1000*r.RoundTrip, r.Detail)
		case node.ServiceFailed:
			fmt.Fprintf(t, "%s\tFAILED\t%s. Remedy: %s\n", r.Key, r.Cause, r.Remedy)
		default:
			fmt.Fprintf(t, "%s\t-\tnot set\n", r.Key)
		}
	}
	return t.Flush()
}

func servicesError(all []node.ServiceResult) error {
	var failed []string
	for _, r := range all {
		if r.Status == node.ServiceFailed {
			failed = append(failed, r.Key)
		}
	}
	if failed == nil {
		return nil
	}
	return fmt.Errorf("a node could not use %s", strings.Join(failed, ", "))
}

// checkedMistake is one validation error in the output of "throng config check -o json".
type checkedMistake struct {
	File string `json:"file"`
	Line int    `json:"line,omitempty"` // omitted if the error has no specific line
	Text string `json:"text"`           // includes the file name and line
}

// checkedJSON prints the validation result as JSON. It prints nothing if the file could not be
// read.
func checkedJSON(w io.Writer, err error, services []node.ServiceResult) error {
	var wrong config.Mistakes
	if err != nil && !errors.As(err, &wrong) {
		return nil
	}
	mistakes := []checkedMistake{}
	for _, m := range wrong {
		mistakes = append(mistakes, checkedMistake{m.Origin.File, m.Origin.Line, m.String()})
	}
	return cli.PrintIndentedJSON(w, struct {
		OK       bool                 `json:"ok"`
		Errors   []checkedMistake     `json:"errors"`
		Services []node.ServiceResult `json:"services,omitempty"`
	}{err == nil && servicesError(services) == nil, mistakes, services})
}
