package gobuild

import (
	"context"
	"fmt"
	"os/exec"
	"strings"

	"golang.org/x/mod/semver"
)

// A Binding is a version of nakama-common that package golang implements. Their interfaces
// conflict, so a build tag selects one.
type Binding struct {
	Common string
	Tag    string // empty for CommonVersion
}

// Bindings lists the bindings, oldest first.
var Bindings = []Binding{{CommonVersion, ""}, {"v1.48.0", "nakama148"}, {"v1.49.0", "nakama149"}}

// bindingFor returns the binding for a version of nakama-common. Versions before the oldest binding
// are upgraded to it. requiredBy names the requiring module in an error.
func bindingFor(version, requiredBy string) (Binding, error) {
	for _, b := range Bindings {
		if semver.Compare(semver.MajorMinor(version), semver.MajorMinor(b.Common)) <= 0 {
			return b, nil
		}
	}
	newest := Bindings[len(Bindings)-1].Common
	return Binding{}, fmt.Errorf("%s requires nakama-common %s, but this Throng implements up to "+
		"%s: use a newer Throng, or run 'go get %s@%[3]s'",
		requiredBy, version, newest, commonPath)
}

// tagFlags returns the flags that select the binding. They repeat the tags in GOFLAGS, which a flag
// replaces.
func (b *builder) tagFlags(ctx context.Context) []string {
	if b.binding.Tag == "" {
		return nil
	}
	// If this fails, the build that follows reports why.
	goFlags, _ := exec.CommandContext(ctx, "go", "env", "GOFLAGS").Output()
	tags := b.binding.Tag
	for flag := range strings.FieldsSeq(string(goFlags)) {
		if others, isTags := strings.CutPrefix(strings.TrimLeft(flag, "-"), "tags="); isTags {
			tags = others + "," + b.binding.Tag
		}
	}
	return []string{"-tags", tags}
}
