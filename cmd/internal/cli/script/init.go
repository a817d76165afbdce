package script

import (
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evanw/esbuild/pkg/api"
	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/gobuild"
)

const initHelp = `Create a small browser game in DIR, by default the current directory.

The server code has an RPC that uses storage, a request hook, a matchmade race
with a leaderboard, and tests. The page web/index.html plays the race through
Throng's TypeScript SDK, and needs no web server. Only the bot needs Node.js.

No file is ever overwritten: if one is in the way, nothing is created. There are
two exceptions. An existing .gitignore is kept, and if web already exists, the
server code is created without the page.`

const testStep = "  throng script test      runs the tests\n"

const goTestStep = `  go mod tidy             fetches the dependencies
  go test ./...           runs the tests
`

const nextSteps = `  throng serve --watch    starts a server that reloads the code when you save,
                          and prints a link to its web console
`

// webDir is the directory of the game's page.
const webDir = "web"

const playStep = "\nThen open %s in two browser tabs, and race.\n"

//go:embed all:templates
var templates embed.FS

// NewInit returns the init command.
func NewInit() *cobra.Command {
	var language, checkout, output string
	cmd := &cobra.Command{Use: "init [DIR]", Short: "Create a small browser game with tests",
		Long: initHelp, Example: "  throng init mygame\n  throng init --lang lua",
		Args: cli.OptionalArg("want one directory")}
	cmd.Flags().StringVar(&language, "lang", "typescript", "the `language`: typescript, lua or go")
	cmd.Flags().StringVar(&checkout, "throng", "",
		"with --lang go, use the checkout of Throng in this `directory`")
	cli.AddOutput(cmd, &output)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		files, err := projectFiles(language)
		if err := errors.Join(err, cli.CheckOutput(output)); err != nil {
			return err
		}
		dir, steps := filepath.Clean(strings.Join(args, "")), testStep+nextSteps
		if strings.EqualFold(language, "go") {
			if files["go.mod"], err = gobuild.NewGoMod(checkout, cmd.Root().Version); err != nil {
				return err
			}
			files[".gitignore"] += "/throng-server*\n"
			steps = goTestStep + nextSteps
		}
		keepsIgnore := exists(dir, ".gitignore")
		if keepsIgnore {
			delete(files, ".gitignore")
		}
		keepsWeb := exists(dir, webDir)
		maps.DeleteFunc(files, func(name, _ string) bool {
			return keepsWeb && strings.HasPrefix(name, webDir+"/")
		})
		paths, err := create(dir, files)
		if err != nil {
			return err
		}
		if keepsIgnore {
			fmt.Fprintln(cmd.ErrOrStderr(),
				"Add /data/ to your .gitignore: the server keeps its data and secrets there.")
		}
		play := fmt.Sprintf(playStep, filepath.Join(dir, webDir, "index.html"))
		if keepsWeb {
			play = ""
			fmt.Fprintf(cmd.ErrOrStderr(), "%s already exists, so the page was not created.\n",
				filepath.Join(dir, webDir))
		}
		if output == "json" {
			return cli.PrintJSON(cmd.OutOrStdout(), written{paths})
		}
		_, err = fmt.Fprintf(cmd.OutOrStdout(), "Created:\n  %s\n\nNext steps:\n%s%s%s",
			strings.Join(paths, "\n  "), changeTo(dir), steps, play)
		return err
	}
	return cmd
}

// changeTo returns the "cd" line that init prints under "Next steps", or "" if none is needed.
func changeTo(dir string) string {
	if dir == "." {
		return ""
	}
	if strings.ContainsAny(dir, " '&();") {
		dir = `"` + dir + `"`
	}
	return "  cd " + dir + "\n"
}

// projectFiles returns the content of each file of a new project, by its relative path.
func projectFiles(language string) (files map[string]string, err error) {
	switch strings.ToLower(language) {
	case "typescript", "ts":
		language, files = "typescript", declarations(typesDir)
	case "lua", "go":
		language, files = strings.ToLower(language), make(map[string]string)
	default:
		return nil, exit.Usagef("--lang %q: want typescript, lua or go", language)
	}
	// Browsers refuse to load a module into a page that was opened as a file.
	if files[webDir+"/throng.js"], err = bundleSDK("index.ts", api.FormatIIFE); err != nil {
		return nil, err
	}
	if files["bots/throng-bots.mjs"], err = bundleSDK("bots.ts", api.FormatESModule); err != nil {
		return nil, err
	}
	return files, fs.WalkDir(templates, ".", func(path string, d fs.DirEntry, err error) error {
		part, name, _ := strings.Cut(strings.TrimPrefix(path, "templates/"), "/")
		if err != nil || d.IsDir() || part != "project" && part != language {
			return err
		}
		content, err := templates.ReadFile(path)
		files[name] = string(content)
		return err
	})
}

// create writes all of the files or none, and returns their paths.
func create(dir string, files map[string]string) (paths []string, err error) {
	names := slices.Sorted(maps.Keys(files))
	for _, name := range names {
		if exists(dir, name) {
			return nil, fmt.Errorf("%s already exists, so nothing was created: use a new directory",
				filepath.Join(dir, name))
		}
	}
	for _, name := range names {
		path := filepath.Join(dir, name)
		if err := writeFile(path, files[name], os.O_EXCL); err != nil {
			for _, made := range paths {
				err = errors.Join(err, os.Remove(made))
			}
			return nil, err
		}
		paths = append(paths, path)
	}
	return paths, nil
}
