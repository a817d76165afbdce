package jsbuild

import (
	"encoding/base64"
	"encoding/json"
	"errors"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/thronggrid/throng/grid/script/source"
)

var mapComment = regexp.MustCompile(`//# sourceMappingURL=(\S*)\s*$`)

// useBuilt makes a built file the program, with its source map if it has one. A missing or invalid
// map affects only stack traces, so it causes a warning.
func (b *builder) useBuilt(code string) {
	url := path.Base(b.Name) + ".map"
	if m := mapComment.FindStringSubmatch(code); m != nil {
		b.Code, url = strings.TrimSuffix(code, m[0]), m[1]
	} else if b.Code = code; !b.isFile(b.Name + ".map") {
		return
	}
	var data []byte
	var err error
	file := b.Name
	if _, inline, ok := strings.Cut(url, ";base64,"); ok {
		data, err = base64.StdEncoding.DecodeString(inline)
	} else {
		file = resolve(b.Name, url)
		code, err = b.read(file)
		data = []byte(code)
	}
	if err == nil {
		b.Map, err = convertMap(data, b.Code, path.Dir(file), nil, nil)
	}
	if err != nil {
		b.warn("%s: its source map is not used for stack traces: %v", b.Name, err)
	}
}

// A segment maps a position in the program to a position in a source file. It holds the program's
// column, the source's index, the source's line, the source's column and, optionally, the index of
// the name that an identifier has in the source.
type segment [5]int

// declares reports whether a declared name starts at the given column of a line of code.
func declares(line string, column int) bool {
	before := line[:min(column, len(line))]
	return slices.ContainsFunc([]string{"var ", "let ", "const ", "class ", "function "},
		func(keyword string) bool { return strings.HasSuffix(before, keyword) })
}

// convertMap validates the code's source map, located in dir, and rewrites it for goja without
// source text or absolute paths. It keeps names only for declarations. If files is set, positions
// in joined code are mapped to these files, which begin at the lines in starts.
func convertMap(data []byte, code, dir string, files []string, starts []int) ([]byte, error) {
	var m struct {
		SourceRoot, Mappings string
		Sources, Names       []string
	}
	if err := json.Unmarshal(data, &m); err != nil || m.Mappings == "" {
		return nil, err
	}
	var out []byte
	var at, written segment
	for line := range strings.SplitSeq(m.Mappings, ";") {
		at[0], written[0] = 0, 0
		var separator, codeLine string
		codeLine, code, _ = strings.Cut(code, "\n")
		for text := range strings.SplitSeq(line, ",") {
			fields := at.advance(text)
			if fields == 0 || fields == 1 { // the position has no source
				continue
			}
			if fields < 4 || min(at[0], at[1], at[2], at[3]) < 0 || at[1] >= len(m.Sources) {
				return nil, errors.New("the mappings are invalid")
			}
			next := segment{at[0] + 1, at[1], at[2], at[3] + 1, written[4]}
			named := fields == 5 && uint(at[4]) < uint(len(m.Names)) && declares(codeLine, at[0])
			if fields = 4; named {
				fields, next[4] = 5, at[4]
			}
			if files != nil {
				next[1], next[2] = locate(starts, at[2])
			}
			if !named && separator != "" && next[1] == written[1] && next[2] == written[2] &&
				source.IsDependency(m.Sources[at[1]]) {
				continue // to keep the map small, npm packages get only line numbers
			}
			out = next.appendDifference(append(out, separator...), written[:fields])
			written, separator = next, ","
		}
		out = append(out, ';')
	}
	if files == nil {
		for _, name := range m.Sources {
			files = append(files, sourcePath(dir, path.Join(m.SourceRoot, name)))
		}
	}
	// goja cannot look up positions after the last segment, so repeat it on an extra line.
	return json.Marshal(map[string]any{"version": 3, "sources": files, "names": m.Names,
		"mappings": string(out) + "AAAA"})
}

// sourcePath converts a file name from a source map to a path relative to the module directory. If
// the name is an absolute path or a URL, only its last element is kept.
func sourcePath(dir, name string) string {
	name = strings.ReplaceAll(name, `\`, "/")
	if path.IsAbs(name) || strings.Contains(name, ":/") {
		return path.Base(name)
	}
	return path.Join(dir, name)
}

// Source maps write numbers with these digits. Each has five bits of the number and a continuation
// bit. The number's lowest bit is its sign.
const digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"

// advance decodes one source map segment, whose fields are deltas, and adds them to s. It returns
// the number of fields, or -1 for invalid text.
func (s *segment) advance(text string) (fields int) {
	value, shift := 0, 0
	for _, c := range []byte(text) {
		digit := strings.IndexByte(digits, c)
		if digit < 0 || shift > 25 {
			return -1
		}
		if value, shift = value|digit&31<<shift, shift+5; digit < 32 {
			if fields < len(s) {
				s[fields] += value / 2 * (1 - value&1*2)
			}
			fields, value, shift = fields+1, 0, 0
		}
	}
	return fields
}

func (s *segment) appendDifference(out []byte, previous []int) []byte {
	for i := range previous {
		value := 2 * (s[i] - previous[i])
		if value < 0 {
			value = 1 - value
		}
		for ; value >= 32; value >>= 5 {
			out = append(out, digits[value&31|32])
		}
		out = append(out, digits[value])
	}
	return out
}
