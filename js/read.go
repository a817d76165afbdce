package js

import (
	"cmp"
	"io/fs"
	"path"
	"regexp"
	"strings"

	"github.com/thronggrid/throng/grid/script"
	"github.com/thronggrid/throng/grid/script/jsbuild"
	"github.com/thronggrid/throng/grid/script/source"
	"github.com/thronggrid/throng/js/lint"
	"github.com/thronggrid/throng/js/sandbox"
)

// The paths of the built program in an archive. The dot keeps them apart from data files.
const (
	nameFile = ".js/name"
	codeFile = ".js/program.js"
	mapFile  = ".js/program.js.map"
)

// pathLiteral matches a quoted string that could be part of a file's path.
var pathLiteral = regexp.MustCompile("[\"'`}]([\\pL\\d_./@ -]+)[\"'`$]")

// Read builds and compiles the JavaScript or TypeScript in a directory. It is a script.Language.
func Read(d script.Directory, files source.Listing) (*script.Program, error) {
	built, err := readProgram(d, files)
	var compiled *sandbox.Program
	p := &script.Program{Language: "JavaScript", CamelCase: true, Skipped: built.Warnings,
		New: func(e *script.Environment) script.Interpreter { return newInterpreter(e, compiled) }}
	p.Notes, p.Sources = built.Notes, built.Sources
	name := built.Name
	if err != nil {
		return nil, err
	}
	if name != "" {
		p.Names, p.UsesNPM = []string{name}, true
	}
	if !d.Packed {
		p.Tests = jsbuild.Tests(d.FS, files.Other)
	}
	if built.Code == "" {
		return p, nil
	}
	p.Files = map[string][]byte{nameFile: []byte(name), codeFile: []byte(built.Code)}
	if len(built.Map) > 0 {
		// Use the base name, or goja would prefix the source map's paths with the program's
		// directory.
		p.Files[mapFile], name = built.Map, path.Base(name)
	}
	if p.ReadsFiles = strings.Contains(built.Code, "fileRead"); p.ReadsFiles {
		for _, m := range pathLiteral.FindAllStringSubmatch(built.Code, -1) {
			p.Literals = append(p.Literals, m[1])
		}
	}
	p.Warnings = func(map[string][]byte, func(string) bool) []string {
		return lint.MissingFunctions(name, built.Code, built.Map)
	}
	compiled, err = sandbox.Compile(name, built.Code, built.Map)
	return p, err
}

// readProgram builds the program, or takes it from an archive. Its Code is empty if there is none.
func readProgram(d script.Directory, files source.Listing) (jsbuild.Program, error) {
	if d.Packed { // an archive is in memory, so reading fails only for a missing file
		name, _ := fs.ReadFile(d.FS, nameFile)
		code, _ := fs.ReadFile(d.FS, codeFile)
		positions, _ := fs.ReadFile(d.FS, mapFile)
		return jsbuild.Program{Name: string(name), Code: string(code), Map: positions}, nil
	}
	if strings.EqualFold(path.Ext(d.File), ".lua") {
		return jsbuild.Program{}, nil
	}
	built, err := jsbuild.Modules(d.FS, files, cmp.Or(d.File, d.Entrypoint))
	if d.Used != nil {
		for _, file := range built.Inputs {
			d.Used(file)
		}
	}
	return built, err
}
