package jsbuild

import (
	"encoding/json"
	"regexp"

	"github.com/evanw/esbuild/pkg/api"
)

// buildSettings is the object "throng" in tsconfig.json.
type buildSettings struct {
	// Define replaces global names, such as __VERSION__ or process.env.REGION, with JSON values.
	Define map[string]json.RawMessage
}

var (
	// declaredConstant matches the declaration of a value that something else must provide.
	declaredConstant = regexp.MustCompile(`\bdeclare (?:const|let|var) ([A-Z_][A-Z\d_]+)\b`)
	// renamedClass matches a class to which esbuild may have given another name.
	renamedClass = regexp.MustCompile(`\bclass (_[\w$]|[\w$]+\d\b)|\d = class\b`)
)

// translate runs esbuild. Keeping names slows down the creation of every closure, so it does that
// only for a program in which a class would lose its name.
func (b *builder) translate(o *api.BuildOptions) api.BuildResult {
	b.bytes = 0
	r := api.Build(*o)
	if !o.KeepNames && outputMatches(r, renamedClass) {
		o.KeepNames = true
		return b.translate(o)
	}
	return r
}

func outputMatches(r api.BuildResult, pattern *regexp.Regexp) bool {
	for _, f := range r.OutputFiles {
		if isProgram(f) && pattern.Match(f.Contents) {
			return true
		}
	}
	return false
}

// noteDeclared records the constants that a TypeScript file declares without a value. The caller
// holds mu.
func (b *builder) noteDeclared(file, text string) {
	for _, m := range declaredConstant.FindAllStringSubmatch(text, -1) {
		b.declared[m[1]] = file
	}
}

// undefinedConstants returns the declared constants that the program reads, but neither sets nor
// tests for. A plugin of the project's own build probably defines them.
func (b *builder) undefinedConstants() map[string]string {
	missing := make(map[string]string)
	for name, file := range b.declared {
		used := regexp.MustCompile(`[^\w$."']` + name + `\b`)
		provided := regexp.MustCompile(`typeof ` + name + `\b|\b` + name + `"?\]? (\?\?|\|\|)?= `)
		if used.MatchString(b.Code) && !provided.MatchString(b.Code) {
			missing[name] = file
		}
	}
	return missing
}
