package script

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/cmd/internal/node"
	"github.com/thronggrid/throng/durable/gamedb"
	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/core/budget"
	"github.com/thronggrid/throng/grid/core/call"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/harness"
	"github.com/thronggrid/throng/grid/script/nk"
	"github.com/thronggrid/throng/netio/credential"
	"github.com/thronggrid/throng/netio/nakama"
)

// A target holds what the check and test commands share: their flags, the configuration and the
// modules' location.
type target struct {
	env                            []string
	configFile, entrypoint, output string
	sqlURL                         string

	config *config.Config
	dir    script.Directory
	sql    *gamedb.Database // nil without --test-sql-url
}

// declare adds the path argument and the shared flags to a command.
func (t *target) declare(cmd *cobra.Command) {
	cmd.Use += " [PATH]"
	cmd.Args = cli.OptionalArg("want one directory with modules, or one file")
	flags := cmd.Flags()
	flags.StringVar(&t.configFile, "config", "",
		"YAML configuration `file` (default $THRONG_CONFIG, or throng.yaml)")
	flags.StringVar(&t.entrypoint, "script-entrypoint", "",
		"the `file` with InitModule, relative to the module directory")
	flags.StringSliceVar(&t.env, "script-env", nil,
		"KEY=value `variables` for context.env in Lua and JavaScript")
	flags.StringVar(&t.sqlURL, "test-sql-url", "",
		"`URL` of a PostgreSQL database that the modules' SQL may change")
	cli.AddOutput(cmd, &t.output)
}

// find loads the configuration, and locates the modules that the optional argument names.
func (t *target) find(args []string) (err error) {
	sources, path, project := new(config.Flags).Sources(os.Environ()), strings.Join(args, ""), "."
	if t.configFile != "" {
		sources.File = t.configFile
	} else if sources.File == "" {
		project = projectOf(path)
		sources = sources.OrProject(project)
	}
	if t.config, err = config.Load(sources); err != nil {
		return exit.AsUsage(err)
	}
	for _, pair := range t.env {
		if strings.Index(pair, "=") < 1 {
			return exit.Usagef("--script-env: want KEY=value")
		}
	}
	if err := t.openDatabase(); err != nil {
		return exit.Usagef("--test-sql-url: %v", err)
	}
	c := &t.config.Scripts
	c.Env = append(c.Env, t.env...)
	if c.Dir != "" && !filepath.IsAbs(c.Dir) {
		c.Dir = filepath.Join(project, c.Dir)
	}
	if c.Dir != "" && (path == "" || sameFile(path, project)) {
		path = c.Dir
	}
	if path == "" {
		return exit.Usagef("name a directory with modules, set script_dir in %s, or create a "+
			"project with 'throng init'", config.ProjectFile)
	}
	t.dir, err = open(path, c.Dir)
	t.dir.Entrypoint = t.entrypoint
	if t.entrypoint == "" && (c.Dir == "" || sameFile(c.Dir, t.dir.Path)) {
		t.dir.Entrypoint = c.Entrypoint
	}
	return err
}

// openDatabase prepares the test database, if there is one. It stays open until the process exits.
func (t *target) openDatabase() error {
	if t.sqlURL == "" {
		return nil
	}
	if err := config.CheckDatabase(t.sqlURL); err != nil {
		return err
	}
	t.sql = node.NewGameDatabase(&t.config.Scripts, budget.NewSet(clock.Real(), 1), slog.Default())
	return t.sql.SetURL(t.sqlURL)
}

// options returns the settings for running the modules in memory.
func (t *target) options(cmd *cobra.Command, m *script.Modules, log slog.Handler) harness.Options {
	o := harness.Options{Modules: m, Logins: logins, StateLimits: (*grid.Limits)(&t.config.State),
		Scripts: node.ScriptOptions(t.config, cmd.Root().Version)}
	o.Scripts.Log = slog.New(log)
	if t.sql != nil {
		o.Scripts.SQL = t.sql
	}
	return o
}

// logins returns a login service that issues tokens as a node does, but with a random signing key.
func logins(calls *call.Client) (nk.Logins, error) {
	keys, err := credential.ParseKeys(credential.GenerateKeys())
	if err != nil {
		return nil, err
	}
	return nakama.New(nakama.Options{Calls: calls, APIKey: node.DefaultAPIKey, Keys: keys})
}
