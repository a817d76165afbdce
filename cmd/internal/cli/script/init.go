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

With --godot, it creates a small game for Godot 4 instead, which includes Throng's
addon. In an existing Godot project, it adds only the addon and the server's files.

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

// project is a set of files that init creates.
type project struct {
	files map[string]string // the content of each file, by its relative path
	steps string            // the commands to run next
	play  string            // how to play, or ""
	data  string            // the server's data directory
}

// NewInit returns the init command.
func NewInit() *cobra.Command {
	var language, checkout, output string
	var forGodot bool
	cmd := &cobra.Command{Use: "init [DIR]", Short: "Create a small game for the browser or Godot",
		Long:    initHelp,
		Example: "  throng init mygame\n  throng init --lang lua\n  throng init --godot mygame",
		Args:    cli.OptionalArg("want one directory")}
	cmd.Flags().StringVar(&language, "lang", "typescript", "the `language`: typescript, lua or go")
	cmd.Flags().StringVar(&checkout, "throng", "",
		"with --lang go, use the checkout of Throng in this `directory`")
	cmd.Flags().BoolVar(&forGodot, "godot", false, "create a project for Godot 4, with the addon")
	cli.AddOutput(cmd, &output)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := cli.CheckOutput(output); err != nil {
			return err
		}
		dir := filepath.Clean(strings.Join(args, ""))
		var p project
		var err error
		switch {
		case !forGodot:
			p, err = browserProject(cmd, dir, language, checkout)
		case cmd.Flags().Changed("lang"):
			err = exit.Usagef("--godot has server code in TypeScript only: leave out --lang")
		default:
			p, err = godotProject(dir)
		}
		if err != nil {
			return err
		}
		return p.write(cmd, dir, output)
	}
	return cmd
}

func (p project) write(cmd *cobra.Command, dir, output string) error {
	keepsIgnore := exists(dir, ".gitignore")
	if keepsIgnore {
		delete(p.files, ".gitignore")
	}
	paths, err := create(dir, p.files)
	if err != nil {
		return err
	}
	if keepsIgnore {
		fmt.Fprintf(cmd.ErrOrStderr(),
			"Add /%s/ to your .gitignore: the server keeps its data and secrets there.\n", p.data)
	}
	if output == "json" {
		return cli.PrintJSON(cmd.OutOrStdout(), written{paths})
	}
	_, err = fmt.Fprintf(cmd.OutOrStdout(), "Created:\n  %s\n\nNext steps:\n%s%s%s",
		strings.Join(withoutAddonFiles(dir, paths), "\n  "), changeTo(dir), p.steps, p.play)
	return err
}

func browserProject(cmd *cobra.Command, dir, language, checkout string) (p project, err error) {
	p = project{steps: testStep + nextSteps, data: "data",
		play: fmt.Sprintf(playStep, filepath.Join(dir, webDir, "index.html"))}
	if p.files, err = projectFiles(language); err != nil {
		return p, err
	}
	if strings.EqualFold(language, "go") {
		if p.files["go.mod"], err = gobuild.NewGoMod(checkout, cmd.Root().Version); err != nil {
			return p, err
		}
		p.files[".gitignore"] += "/throng-server*\n"
		p.steps = goTestStep + nextSteps
	}
	if exists(dir, webDir) {
		maps.DeleteFunc(p.files, func(name, _ string) bool {
			return strings.HasPrefix(name, webDir+"/")
		})
		p.play = ""
		fmt.Fprintf(cmd.ErrOrStderr(), "%s already exists, so the page was not created.\n",
			filepath.Join(dir, webDir))
	}
	return p, nil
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
	err = errors.Join(addFiles(files, templates, "templates/project"),
		addFiles(files, templates, "templates/"+language))
	return files, err
}

// addFiles adds the files below root, by their paths relative to it.
func addFiles(files map[string]string, from fs.FS, root string) error {
	return fs.WalkDir(from, root, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		content, err := fs.ReadFile(from, path)
		files[strings.TrimPrefix(path, root+"/")] = string(content)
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
