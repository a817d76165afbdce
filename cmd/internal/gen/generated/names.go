package generated

import (
	"errors"
	"fmt"
	"regexp"
	"strings"
)

// quotedName matches a name in a description: of a field, of an enum's value or of an operation.
var quotedName = regexp.MustCompile("`[^`]+`")

// ReplaceNames replaces each name that a description has in backquotes, and keeps the quotes.
func ReplaceNames(text string, replace func(name string) string) string {
	return quotedName.ReplaceAllStringFunc(text, func(quoted string) string {
		return "`" + replace(strings.Trim(quoted, "`")) + "`"
	})
}

// CheckNames returns an error for each name in backquotes that does not exist where the description
// is shown. A name may also be a path of fields, such as info.tournament.
func CheckNames(where, text string, exists func(name string) bool) error {
	var wrong []error
	for _, quoted := range quotedName.FindAllString(text, -1) {
		name := strings.Trim(quoted, "`")
		if exists(name) {
			continue
		}
		for step := range strings.SplitSeq(name, ".") {
			if !exists(step) {
				wrong = append(wrong, fmt.Errorf("%s: the description names %s, but there is no "+
					"such field: reword the Go comment of %q", where, quoted, text))
				break
			}
		}
	}
	return errors.Join(wrong...)
}
