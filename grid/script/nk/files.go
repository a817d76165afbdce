package nk

import (
	"fmt"
	"path"
	"strings"

	"github.com/thronggrid/throng/grid/script/source"
)

// nk.file_read(path: string): string - Returns a file from the module directory.
// Differs: reads [the files that were loaded with the modules](../howto/modules.md#files); text
// comes without a byte order mark
func fileRead(c Call) {
	name := c.input(1, "relative path string")
	content, err := FindFile(c.Files, name)
	c.check("", err)
	c.spendBytes(len(content))
	c.returnText(source.Decode(name, content))
}

// FindFile returns the content of a module file, given a path as scripts pass it to file_read.
func FindFile(files map[string][]byte, name string) ([]byte, error) {
	clean := path.Clean("/" + strings.ReplaceAll(name, `\`, "/"))[1:]
	if content, ok := files[clean]; ok {
		return content, nil
	}
	why := "it was not in the module directory when the modules were loaded"
	switch ext := source.Ext(clean); {
	case strings.HasPrefix(path.Clean(name), "../"):
		why = "it is outside the module directory; add a symbolic link to it there"
	case ext == ".key" || strings.Contains("/"+clean, "/."):
		why = "modules cannot read hidden files or .key files"
	case ext != ".json" && ext != ".csv" && ext != ".txt":
		why += ", or no module has its name or its extension as a string literal"
	}
	for other := range files {
		if strings.EqualFold(other, clean) {
			why = fmt.Sprintf("names are case-sensitive: did you mean %q?", other)
		}
	}
	return nil, fmt.Errorf("failed to open file: %s: %s", name, why)
}
