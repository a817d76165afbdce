package root

import (
	"errors"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/admin"
	"github.com/thronggrid/throng/cmd/internal/cli/backup"
	"github.com/thronggrid/throng/cmd/internal/cli/bench"
	"github.com/thronggrid/throng/cmd/internal/cli/build"
	"github.com/thronggrid/throng/cmd/internal/cli/cluster"
	"github.com/thronggrid/throng/cmd/internal/cli/database"
	"github.com/thronggrid/throng/cmd/internal/cli/demo"
	"github.com/thronggrid/throng/cmd/internal/cli/dump"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/cli/health"
	"github.com/thronggrid/throng/cmd/internal/cli/importer"
	"github.com/thronggrid/throng/cmd/internal/cli/keys"
	"github.com/thronggrid/throng/cmd/internal/cli/script"
	"github.com/thronggrid/throng/cmd/internal/cli/serve"
	"github.com/thronggrid/throng/cmd/internal/config"
	"github.com/thronggrid/throng/golang"
)

const rootHelp = `Throng is a game server with accounts, chat, leaderboards, storage and
multiplayer.

It works with Nakama's client SDKs and with server code in TypeScript,
JavaScript, Lua and Go. It runs as a single binary or as a replicated cluster. A
write is on disk before it is acknowledged.

Exit codes: 0 done, 1 failed, 2 wrong usage, 3 the cluster is degraded, 4 it is
critical, 74 the disk failed, 130 interrupted by Ctrl-C.`

func newRoot(v versionInfo, init golang.InitModule) *cobra.Command {
	root := cli.Group("throng", "A game server that works with Nakama's SDKs", rootHelp)
	root.Example = `  throng demo
  throng init mygame
  throng serve
  throng bench peer redis
  throng version -o json`
	root.Version = v.Version
	root.SetVersionTemplate("throng {{.Version}}\n")
	root.SilenceErrors = true
	root.SilenceUsage = true
	root.SetFlagErrorFunc(wrongFlag)
	root.SetHelpFunc(cli.PrintHelp)
	addCommands(root, v, init)
	return root
}

// aboutHeading is also the heading of the commands that Cobra adds, help and completion.
const aboutHeading = "Version, help and shell completion"

func addCommands(root *cobra.Command, v versionInfo, init golang.InitModule) {
	operators := admin.New(backup.New("throng admin"), backup.NewRestore("throng admin"))
	scripts := script.New()
	admin.AddModuleCommands(scripts)
	scripts.AddCommand(admin.NewDeploy(script.Archive), admin.NewVersions(), admin.NewRollback())

	cli.AddCommands(root, "Get started", demo.New(), script.NewInit(), serve.New(init))
	cli.AddCommands(root, "Develop and test a game",
		scripts, build.New(), cluster.New(), bench.New())
	cli.AddCommands(root, "Set up and operate servers",
		serve.NewConfig(), keys.New(), health.New(), operators)
	cli.AddCommands(root, "Back up and manage stored data",
		backup.New("throng"), backup.NewRestore("throng"), dump.New(), database.NewMigrate(),
		database.NewRecords())
	cli.AddCommands(root, "Move from or to Nakama", importer.Command(), importer.ExportCommand())
	cli.AddCommands(root, aboutHeading, newVersion(v))
	root.SetHelpCommandGroupID(aboutHeading)
	root.SetCompletionCommandGroupID(aboutHeading)
	root.AddCommand(newDescribe()) // hidden
}

// wrongFlag converts a flag parsing error to a usage error, and suggests a similar name for an
// unknown flag.
func wrongFlag(cmd *cobra.Command, err error) error {
	if cmd.HasSubCommands() { // the real mistake may be a misspelled subcommand
		if err := cmd.ValidateArgs(cmd.Flags().Args()); err != nil {
			return err
		}
	}
	if invalid, ok := errors.AsType[*pflag.InvalidValueError](err); ok {
		return wrongValue(invalid)
	}
	var unknown *pflag.NotExistError
	if !errors.As(err, &unknown) {
		return exit.AsUsage(err)
	}
	var names []config.Known
	cmd.Flags().VisitAll(func(f *pflag.Flag) {
		names = append(names, config.Known{Name: f.Name, Doc: f.Usage})
	})
	name := unknown.GetSpecifiedName()
	if letters := unknown.GetSpecifiedShortnames(); len(letters) > 1 {
		name, _, _ = strings.Cut(letters, "=") // a long flag written with one dash
	}
	hint := config.NakamaFlagHint(name)
	if hint != "" && keyFlags(cmd.Flags()) != nil && cmd.Flags().Lookup(name) == nil {
		return exit.Usagef("%w: %s", err, hint)
	}
	if near := config.Suggest(name, names); near != "" {
		return exit.Usagef("%w: did you mean --%s?", err, near)
	}
	return exit.AsUsage(err)
}

// wrongValue names a flag whose value cannot be parsed, and says what it expects.
func wrongValue(err *pflag.InvalidValueError) error {
	reason := err.Unwrap()
	_, parseErr := strconv.ParseUint(err.GetValue(), 10, 64)
	isWholeNumber := parseErr == nil || errors.Is(parseErr, strconv.ErrRange)
	// pflag gives the same reason for an integer that overflows as for any other text.
	if isWholeNumber && strings.HasSuffix(reason.Error(), " integer") {
		reason = errors.New("this number is too large")
	}
	return exit.Usagef("--%s %q: %w", err.GetFlag().Name, err.GetValue(), reason)
}
