package process

import (
	"fmt"
	"os"
	"slices"
	"strings"
)

// harmlessVariables returns the environment variables that a benchmark keeps. None of them can name
// a server, a database or a configuration.
func harmlessVariables() []string {
	return []string{
		// Programs and files.
		"PATH", "HOME", "USER", "LOGNAME", "TMPDIR", "LD_LIBRARY_PATH", "SSL_CERT_FILE",
		"SSL_CERT_DIR",
		// The terminal.
		"TERM", "NO_COLOR", "LANG", "LC_ALL", "TZ",
		// The Go runtime.
		"GOMAXPROCS", "GOGC", "GOMEMLIMIT", "GODEBUG", "GOTRACEBACK", "GORACE", "GOCOVERDIR",
		// Windows.
		"SYSTEMROOT", "COMSPEC", "PATHEXT", "TEMP", "TMP", "USERPROFILE",
	}
}

// Isolate reduces this process's environment to harmless variables, and returns what it was. An
// operator's shell or a pod describes the live game, in THRONG_, PG, AWS_ and other variables.
// Removing them here keeps them from every server, command and library that the process uses later.
//
// Each element of extra is either NAME, which keeps that variable, or NAME=VALUE.
func Isolate(extra []string) (before []string, err error) {
	before = os.Environ()
	kept := slices.Concat(harmlessVariables(), extra)
	for _, variable := range before {
		name, _, _ := strings.Cut(variable, "=")
		// Windows ignores the case of names, and has entries without one, such as "=C:=C:\".
		matches := func(k string) bool { return strings.EqualFold(k, name) }
		if slices.ContainsFunc(kept, matches) || name == "" {
			continue
		}
		if err := os.Unsetenv(name); err != nil {
			return nil, fmt.Errorf("unset %s: %w", name, err)
		}
	}
	for _, variable := range extra {
		name, value, hasValue := strings.Cut(variable, "=")
		if !hasValue {
			continue
		}
		if err := os.Setenv(name, value); err != nil {
			return nil, fmt.Errorf("set the variable %q: %w", name, err)
		}
	}
	return before, nil
}
