package jsbuild

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/script/source"
)

// configsMax limits the files that one tsconfig.json may extend, directly or indirectly.
const configsMax = 32

var (
	// These patterns find comments and trailing commas in JSON. They also match string literals, so
	// that text inside a string is never removed.
	jsonComment = regexp.MustCompile(`("(?:\\.|[^"\\])*")|//.*|/\*(?s:.*?)\*/`)
	lastComma   = regexp.MustCompile(`("(?:\\.|[^"\\])*")|,(\s*[\]}])`)
)

// tsconfig holds the settings of a tsconfig.json, with paths relative to the module directory.
type tsconfig struct {
	Files, Include, Exclude []string
	CompilerOptions         map[string]any
	Throng                  buildSettings

	read int // the number of files merged so far
}

// findConfig reads the tsconfig.json that is nearest to the entry point, searching up to one level
// above the module directory.
//
// If there is none, the result selects all files under the entry point's directory. It excludes the
// entry point itself, which the caller adds last.
func (b *builder) findConfig() (*tsconfig, error) {
	for dir := path.Dir(b.Name); !strings.HasPrefix(dir, "../.."); dir = path.Join(dir, "..") {
		file := path.Join(dir, "tsconfig.json")
		if !b.isFile(file) {
			continue
		}
		c := &tsconfig{CompilerOptions: map[string]any{"target": "es5"}}
		err := b.mergeConfig(c, file)
		if c.Files == nil && c.Include == nil {
			c.Include = []string{dir}
		}
		// A configuration outside of the module directory may belong to another project.
		if dir != ".." || err == nil && slices.Contains(c.selectFiles([]string{b.Name}), b.Name) {
			return c, err
		}
	}
	return &tsconfig{Include: []string{path.Dir(b.Name)}, Exclude: []string{b.Name}}, nil
}

// mergeConfig merges a tsconfig file into c. The files named in its "extends" setting are merged
// first.
func (b *builder) mergeConfig(c *tsconfig, file string) error {
	if c.read++; c.read > configsMax {
		return fmt.Errorf(`%s: "extends" forms a cycle, or names over %d files`, file, configsMax)
	}
	text, err := b.read(file)
	if err != nil {
		return err
	}
	text = lastComma.ReplaceAllString(jsonComment.ReplaceAllString(text, "$1"), "$1$2")
	var own struct {
		tsconfig
		Extends any
	}
	if err := json.Unmarshal([]byte(cmp.Or(strings.TrimSpace(text), "{}")), &own); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	bases, _ := own.Extends.([]any)
	if name, ok := own.Extends.(string); ok {
		bases = []any{name}
	}
	for _, name := range bases {
		if base := b.findBase(file, fmt.Sprint(name)); base == "" {
			b.warn("%s extends %s, which was not found", file, name)
		} else if err := b.mergeConfig(c, base); err != nil {
			return err
		}
	}
	maps.Copy(c.CompilerOptions, own.CompilerOptions)
	if c.Throng.Define == nil {
		c.Throng = own.Throng
	}
	maps.Copy(c.Throng.Define, own.Throng.Define)
	for merged, paths := range map[*[]string][]string{
		&c.Files: own.Files, &c.Include: own.Include, &c.Exclude: own.Exclude} {
		for i, p := range paths {
			paths[i] = b.relative(filepath.Join(b.root, resolve(file, p)))
		}
		if paths != nil {
			*merged = paths
		}
	}
	return nil
}

// findBase resolves an "extends" entry of a tsconfig file to a path, which may be in node_modules.
// It returns "" if the file does not exist.
func (b *builder) findBase(file, name string) string {
	if !strings.HasPrefix(name, ".") {
		name = "node_modules/" + name
	}
	for _, suffix := range []string{"", ".json", "/tsconfig.json"} {
		if base := resolve(file, name+suffix); b.isFile(base) {
			return base
		}
	}
	return ""
}

// selectFiles returns the project's files in tsc's order: Files, and then the matches of each
// Include pattern, with the files of a directory before its subdirectories.
func (c *tsconfig) selectFiles(all []string) []string {
	all = slices.DeleteFunc(slices.Clone(all), func(file string) bool {
		return source.IsDependency(file) || !codePath.MatchString(file) ||
			!isTypeScript(file) && (c.CompilerOptions["allowJs"] != true ||
				outputPath.MatchString(file) || strings.Contains(file, ".config."))
	})
	for _, pattern := range c.Exclude {
		all = slices.DeleteFunc(all, glob(pattern, true).MatchString)
	}
	slices.SortStableFunc(all, func(x, y string) int {
		return slices.Compare(strings.Split(path.Dir("/"+x), "/"),
			strings.Split(path.Dir("/"+y), "/"))
	})
	files := slices.Clone(c.Files)
	for _, pattern := range c.Include {
		matcher := glob(pattern, !strings.ContainsAny(path.Base(pattern), "*?"))
		for _, file := range all {
			if matcher.MatchString(file) {
				files = append(files, file)
			}
		}
	}
	return files
}

// glob compiles a pattern of tsconfig.json. If recursive is set, the pattern also matches all
// files below a matching directory.
func glob(pattern string, recursive bool) *regexp.Regexp {
	if pattern == "." || pattern == ".." {
		pattern = "*"
	}
	pattern = strings.ToValidUTF8(strings.Replace(pattern, "../**", "**", 1), "?")
	wildcards := strings.NewReplacer(`\*\*/`, `(.*/)?`, `\*`, `[^/]*`, `\?`, `[^/]`)
	if pattern = wildcards.Replace(regexp.QuoteMeta(pattern)); recursive {
		pattern += "(/.*)?"
	}
	return regexp.MustCompile("^" + pattern + "$")
}
