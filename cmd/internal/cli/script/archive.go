package script

import (
	"cmp"
	"fmt"
	"io"
	"os"

	"github.com/thronggrid/throng/cmd/internal/cli/exit"
	"github.com/thronggrid/throng/cmd/internal/node"
)

// Archive builds the modules in a directory for deployment, and prints a warning for each file that
// it skips. An empty entrypoint means the configured one.
func Archive(dir, entrypoint string, warnings io.Writer) ([]byte, error) {
	t := target{entrypoint: cmp.Or(entrypoint, os.Getenv("THRONG_SCRIPT_ENTRYPOINT"))}
	if err := t.find([]string{dir}); err != nil {
		return nil, err
	}
	if t.dir.File != "" {
		return nil, exit.Usagef("%s is a file: name the directory that holds all modules", dir)
	}
	modules, err := node.Languages().Read(t.dir)
	if err != nil {
		return nil, err
	}
	for _, text := range modules.Skipped() {
		fmt.Fprintln(warnings, "warning:", text)
	}
	return modules.Archive(), nil
}
