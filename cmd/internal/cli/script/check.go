package script

import (
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/thronggrid/throng/cmd/internal/cli"
	"github.com/thronggrid/throng/cmd/internal/node"
	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/harness"
	"github.com/thronggrid/throng/grid/script/jsbuild"
	"github.com/thronggrid/throng/grid/script/source"
	"github.com/thronggrid/throng/lua"
)

const checkHelp = `Check the modules of a directory, or one module and the files that it needs.
PATH defaults to script_dir.

The modules are built, and their initialization code, such as InitModule, runs
on an empty in-memory server. Anything that would keep a node from starting is
an error, and the exit code is 1. Types are not checked: use 'tsc --noEmit'.

Warnings go to standard error: calls to nk functions that do not exist, files
that are not loaded, and hooks that are never called. For Lua they also cover
missing modules and data files, and code that behaves differently from Lua 5.1.
A node logs the same warnings when it loads the modules.

Notes name the TypeScript classes whose private fields would be sent to players,
or whose getters would not. A game may never send them, so --strict allows notes.`

// checkReport is the output of "throng script check -o json".
type checkReport struct {
	OK       bool     `json:"ok"`
	Modules  []string `json:"modules"`
	Warnings []string `json:"warnings"`
	Notes    []string `json:"notes,omitempty"`
	Error    string   `json:"error,omitempty"`
}

func newCheck() *cobra.Command {
	t := new(target)
	var strict bool
	cmd := &cobra.Command{
		Use: "check", Short: "Find mistakes in a module directory or file", Long: checkHelp,
		Example: "  throng script check --strict\n  throng script check modules/shop.lua -o json",
	}
	t.declare(cmd)
	cmd.Flags().BoolVar(&strict, "strict", false, "exit with code 1 if there are warnings")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if err := cli.CheckOutput(t.output); err != nil {
			return err
		}
		r := checkReport{Modules: []string{}, Warnings: []string{}}
		err := t.find(args)
		if err == nil {
			err = t.check(cmd, &r)
		}
		if err == nil && strict && len(r.Warnings) > 0 {
			err = fmt.Errorf("%s, and --strict allows none", cli.Plural(len(r.Warnings), "warning"))
		}
		if r.OK = err == nil; !r.OK {
			r.Error = err.Error()
		}
		if t.output == "json" {
			return errors.Join(err, cli.PrintJSON(cmd.OutOrStdout(), r))
		}
		return errors.Join(err, r.print(cmd))
	}
	return cmd
}

func (r *checkReport) print(cmd *cobra.Command) error {
	for _, text := range r.Warnings {
		fmt.Fprintln(cmd.ErrOrStderr(), "warning:", text)
	}
	for _, text := range r.Notes {
		fmt.Fprintln(cmd.ErrOrStderr(), "note:", text)
	}
	if !r.OK {
		return nil
	}
	text := fmt.Sprintf("%s loaded with %s: %s", cli.Plural(len(r.Modules), "module"),
		cli.Plural(len(r.Warnings), "warning"), cli.Dash(strings.Join(r.Modules, ", ")))
	if slices.ContainsFunc(r.Modules, source.IsCode) { // Lua modules are named without extension
		text += "\nTypes were not checked: use your editor or 'tsc --noEmit' for that."
	}
	_, err := fmt.Fprintln(cmd.OutOrStdout(), text)
	return err
}

// check builds and starts the modules, and adds their names, warnings and notes to the report.
func (t *target) check(cmd *cobra.Command, r *checkReport) error {
	if isTest(t.dir) {
		return fmt.Errorf("%s is a test: run it with 'throng script test'", t.dir.File)
	}
	if file := t.dir.File; file != "" && !isLua(file) {
		text, err := source.Read(t.dir.FS, file, jsbuild.SourceBytesMax)
		if err == nil && !strings.Contains(source.Decode(".txt", text), "InitModule") {
			return fmt.Errorf("%s has no InitModule: check the entry point or the directory", file)
		}
	}
	modules, err := node.Languages().Read(t.dir)
	if err != nil {
		return err
	}
	var logged loggedWarnings
	log := slog.NewJSONHandler(&logged, &slog.HandlerOptions{Level: slog.LevelWarn})
	err = harness.Check(t.options(cmd, modules, log), time.Now())
	r.Modules = append(r.Modules, modules.Names()...)
	r.Warnings = append(r.Warnings, slices.Concat(modules.Skipped(), modules.Warnings(nil),
		logged)...)
	r.Notes = modules.Notes()
	return err
}

func isTest(d script.Directory) bool {
	if !isLua(d.File) {
		return len(jsbuild.Tests(d.FS, []string{d.File})) > 0
	}
	f := lua.Compile(d.FS, d.File)
	return f.Err == nil && f.Analysis.Needs(lua.TestModule)
}

// loggedWarnings receives a JSON log, and keeps the distinct warnings about mistakes in modules.
type loggedWarnings []string

// Write implements io.Writer for one line of the log.
func (all *loggedWarnings) Write(line []byte) (int, error) {
	var x struct{ Level, Msg, For, Name, Where, Board, Settings, Error string }
	if json.Unmarshal(line, &x) == nil && x.Level == "WARN" &&
		strings.HasPrefix(x.Msg, "a module") {
		about := strings.Fields(strings.Join(
			[]string{x.Where, x.For, x.Name, x.Board, x.Settings, x.Error}, " "))
		text := fmt.Sprintf("%s (%s)", x.Msg, strings.Join(about, " "))
		if !slices.Contains(*all, text) {
			*all = append(*all, text)
		}
	}
	return len(line), nil
}
