package config

import (
	"regexp"
	"slices"
	"strings"

	"github.com/thronggrid/throng/cmd/internal/spelling"
)

const (
	variablePrefix = "THRONG_"
	// FileVariable is the environment variable that holds the configuration file's path.
	FileVariable = variablePrefix + "CONFIG"
)

// links matches the variables that Kubernetes and Docker inject for a service whose name starts
// with "throng". They are ignored.
var links = regexp.MustCompile(`^THRONG_([A-Z0-9_]+_)?(SERVICE_HOST|SERVICE_PORT(_[A-Z0-9_]+)?|` +
	`PORT_[0-9]+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)=|^THRONG_([A-Z0-9_]+_)?PORT=[a-z]+://`)

// readEnviron returns the settings in environ, and an error for each unknown THRONG_ variable.
func readEnviron(environ []string, names []Known) (entries []entry, wrong Mistakes) {
	for _, line := range environ {
		variable, value := variableIn(line)
		rest, ours := strings.CutPrefix(variable, variablePrefix)
		if !ours || variable == FileVariable || links.MatchString(line) {
			continue
		}
		e := entry{
			key: strings.ToLower(rest), text: value, origin: Origin{Source: FromEnvironment},
		}
		isKey := slices.ContainsFunc(names, func(k Known) bool { return k.Name == e.key })
		if !isKey || variable != e.origin.spell(e.key) {
			wrong = append(wrong, unknownVariable(variable, e.key, names))
			continue
		}
		entries = append(entries, e)
	}
	return entries, wrong
}

// fileIn returns the configuration file that the environment names, or "".
func fileIn(environ []string) string {
	file := ""
	for _, line := range environ {
		if variable, value := variableIn(line); variable == FileVariable {
			file = spelling.Value(value)
		}
	}
	return file
}

// variableIn splits a NAME=value line, ignoring a byte-order mark before the name.
func variableIn(line string) (name, value string) {
	name, value, _ = strings.Cut(line, "=")
	return strings.TrimFunc(name, spelling.Blank), value
}
