// Package jsbuild turns the TypeScript or JavaScript in a module directory into one script.
//
// The entry point is the file that declares InitModule. If it has imports or exports, esbuild
// bundles it. Other TypeScript is joined with the rest of its project, as tsc's outFile option
// does. Other JavaScript counts as already built, and is used unchanged. Types are not checked, and
// none of the project's code or tools are run.
//
// Nodes compare their programs, so the output does not depend on the directory's location. Any
// goroutine may call the functions.
package jsbuild

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/thronggrid/throng/grid/script/source"
)

// SourceBytesMax limits the total size of the files that a JavaScript program is built from.
const SourceBytesMax = 16 << 20

// nestingMax limits the depth of brackets, because esbuild's recursive parser has no limit.
const nestingMax = 20_000

// Program is the result of a build. Paths use slashes, and are relative to the module directory.
type Program struct {
	Name     string   // the path of the entry point
	Code     string   // a script that defines the global InitModule, without a source map comment
	Map      []byte   // the source map or nil; its columns count from 1, as goja's do
	Inputs   []string // the sorted paths of the files that were read, even if the build failed
	Sources  string   // a checksum of the inputs, which does not depend on how they are built
	Warnings []string
	Notes    []string // describe code that may well be correct
}

// Modules builds a game's server code. If entrypoint is empty, it searches the listed files for
// one. It returns a Program without Code if the game has no JavaScript modules.
func Modules(dir fs.FS, files source.Listing, entrypoint string) (Program, error) {
	if entrypoint == "" && !slices.ContainsFunc(files.Other, isOwnCode) {
		return Program{}, nil
	}
	return run(dir, func(b *builder) (err error) {
		found, rest := b.candidates(files.Other)
		if entrypoint != "" {
			b.Name, err = b.configuredEntry(entrypoint)
		} else {
			b.Name, err = b.chooseEntry(found, rest, len(files.Lua) > 0)
		}
		if b.Name != "" {
			err = b.build(files.Other)
		}
		if err != nil {
			return err
		}
		if b.Name != "" && b.Map == nil && len(found) == 1 && len(rest) > 0 {
			b.warn("%s: not loaded, because %s has no imports (%d such .js and .ts files)",
				rest[0], b.Name, len(rest))
		}
		b.reportClasses()
		return b.reportUnused(found, entrypoint == "")
	})
}

// build creates the program in the way that suits its entry point.
func (b *builder) build(files []string) error {
	entry := b.parse(b.Name)
	b.bytes = 0 // bundle and join read the entry point again
	switch {
	case entry.err != nil:
		return entry.err
	case strings.TrimSpace(entry.text) == "":
		return fmt.Errorf("%s is empty: the entry point must declare InitModule", b.Name)
	case entry.isModule:
		return b.bundle(fmt.Sprintf(exposeExported, "./"+b.Name), "", files)
	case isTypeScript(b.Name):
		return b.join(files)
	}
	b.useBuilt(entry.text)
	return nil
}

// Test bundles a test file with its imports. The library argument is the source code of the
// "throng/test" module.
func Test(dir fs.FS, file, library string) (Program, error) {
	return run(dir, func(b *builder) error {
		b.Name = file
		if err := b.parse(file).err; err != nil {
			return err
		}
		files, err := source.List(dir)
		if err != nil {
			return err
		}
		return b.bundle(fmt.Sprintf("import %q", "./"+file), library, files.Other)
	})
}

// A builder holds the state of one build.
type builder struct {
	Program
	root string // the module directory's absolute path, without symbolic links

	mu       sync.Mutex        // guards Inputs and bytes, because esbuild reads files concurrently
	bytes    int               // source bytes read so far; limited to SourceBytesMax
	declared map[string]string // the file of each constant that is declared without a value
	sources  map[string]string // the game's own TypeScript, by path
	sends    bool              // whether that code can send objects to clients

	digests map[string][sha256.Size]byte // of the inputs, by path; also guarded by mu
}

// run calls build with a builder for dir. Since esbuild resolves imports on disk, a directory that
// exists only in memory is copied to a temporary one.
func run(dir fs.FS, build func(*builder) error) (Program, error) {
	top, err := dir.Open(".")
	if err != nil {
		return Program{}, err
	}
	defer top.Close()
	b := builder{declared: make(map[string]string), sources: make(map[string]string)}
	if f, ok := top.(*os.File); ok {
		b.root, err = filepath.Abs(f.Name())
	} else if b.root, err = os.MkdirTemp("", "throng-build"); err == nil {
		defer os.RemoveAll(b.root)
		err = os.CopyFS(b.root, dir)
	}
	if err == nil {
		b.root, err = filepath.EvalSymlinks(b.root)
	}
	if err == nil {
		err = build(&b)
	}
	slices.Sort(b.Inputs)
	b.Inputs = slices.Compact(b.Inputs)
	b.Sources = b.checksum()
	return b.Program, err
}

// checksum identifies the entry point and the inputs. Nodes store it, so it must not change between
// releases.
func (b *builder) checksum() string {
	var lines []string
	for _, file := range b.Inputs {
		digest := b.digests[file]
		// Behind a link, as in a Kubernetes ConfigMap, the same file has a new path each time.
		if strings.HasPrefix(file, "..") {
			file = path.Base(file)
		}
		lines = append(lines, fmt.Sprintf("%q %x\n", file, digest))
	}
	slices.Sort(lines)
	text := b.Name + "\n" + strings.Join(slices.Compact(lines), "")
	return fmt.Sprintf("%x", sha256.Sum256([]byte(text)))
}

func (b *builder) note(format string, args ...any) {
	b.Notes = append(b.Notes, fmt.Sprintf(format, args...))
}

func (b *builder) warn(format string, args ...any) {
	b.Warnings = append(b.Warnings, fmt.Sprintf(format, args...))
}

func (b *builder) relative(absolute string) string {
	file, _ := filepath.Rel(b.root, absolute)
	return filepath.ToSlash(file)
}

func (b *builder) isFile(file string) bool {
	info, err := os.Stat(filepath.Join(b.root, file))
	return err == nil && info.Mode().IsRegular()
}

// read returns a file's text as UTF-8 with Unix line endings, and adds the file to the inputs.
func (b *builder) read(file string) (string, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.Inputs = append(b.Inputs, file)
	if !b.isFile(file) {
		return "", fmt.Errorf("%s does not exist, or is not a regular file", file)
	}
	dir, name := filepath.Split(filepath.Join(b.root, file))
	content, err := source.Read(os.DirFS(dir), name, SourceBytesMax-b.bytes)
	if err != nil {
		return "", fmt.Errorf("%s: %w", file, errors.Unwrap(err))
	}
	if b.bytes += len(content); b.bytes > SourceBytesMax {
		return "", fmt.Errorf("with %s, the source files exceed %d MiB: keep large data in storage",
			file, SourceBytesMax>>20)
	}
	text, err := decode(file, content)
	if b.digests == nil {
		b.digests = make(map[string][sha256.Size]byte)
	}
	b.digests[file] = sha256.Sum256([]byte(text))
	if isTypeScript(file) && !source.IsDependency(file) {
		b.noteDeclared(file, text)
		b.noteSource(file, text)
	}
	return text, err
}

// decode converts a file's content to text, and rejects what esbuild cannot safely parse.
func decode(file string, content []byte) (string, error) {
	text := source.Decode(".txt", content)
	if strings.Contains(text[:min(len(text), 4)], "\x00") {
		return "", fmt.Errorf("%s is binary, UTF-32, or UTF-16 without a byte order mark: "+
			"save it as UTF-8", file)
	}
	depth := 0
	for _, c := range content {
		switch c {
		case '(', '[', '{':
			if depth++; depth > nestingMax {
				return "", fmt.Errorf("%s: brackets are nested more than %d deep", file, nestingMax)
			}
		case ')', ']', '}':
			depth = max(depth-1, 0)
		}
	}
	if strings.HasPrefix(text, "#!") {
		text = "//" + text[2:]
	}
	return strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text), nil
}
