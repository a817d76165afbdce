package game

import (
	"cmp"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/script/backend"
	"github.com/thronggrid/throng/grid/storage"
	"github.com/thronggrid/throng/netio/admin/game/decision"
	"github.com/thronggrid/throng/netio/admin/game/sheet"
	"github.com/thronggrid/throng/netio/admin/route"
)

// ImportObjectsMax is the maximum number of storage objects in an imported file.
const ImportObjectsMax = 10_000

// ImportObjectsRequest creates or replaces storage objects in one transaction.
type ImportObjectsRequest struct {
	// File is a JSON array or a CSV table in base64, with the same fields as for Nakama's console.
	File string `json:"file"`
}

// ImportedObjects is the result of an import.
type ImportedObjects struct {
	Objects int `json:"objects"`
}

// objectRow is an object in a file.
type objectRow struct {
	Collection, Key string
	User            string `json:"user_id"`
	Value           json.RawMessage
	Read            json.RawMessage `json:"permission_read"`
	Write           json.RawMessage `json:"permission_write"`

	place string // such as "line 3"
}

var objectColumns = []string{
	"collection", "key", "user_id", "value", "permission_read", "permission_write"}

func importObjects(c *route.Call, q *ImportObjectsRequest) (ImportedObjects, error) {
	file, err := uploaded("file", q.File)
	if err != nil {
		return ImportedObjects{}, err
	}
	rows, err := parseObjects(file)
	if err != nil {
		return ImportedObjects{}, invalid("the file cannot be read: %v", err)
	} else if len(rows) == 0 || len(rows) > ImportObjectsMax {
		return ImportedObjects{}, invalid("the file must have 1 to %d objects", ImportObjectsMax)
	}
	objects := make([]storage.Object, len(rows))
	places, collections := map[storage.ObjectID]string{}, map[string]bool{}
	for i, row := range rows {
		if objects[i], err = row.object(); err == nil && places[objects[i].ID()] != "" {
			err = fmt.Errorf("%s has the same object", places[objects[i].ID()])
		}
		if err != nil {
			return ImportedObjects{}, invalid("%s: %v", row.place, err)
		}
		places[objects[i].ID()], collections[row.Collection] = row.place, true
		c.Concerns(objects[i].Owner)
	}
	c.Target(strings.Join(slices.Sorted(maps.Keys(collections)), " "))
	c.Detail("objects", len(objects))
	decision.Itemise(c, objects)
	if err = cmp.Or(checkOwners(c, objects, rows), c.BeginChange()); err != nil {
		return ImportedObjects{}, err
	}
	_, err = backend.Client{Calls: c.Calls}.Commit(c, &backend.Batch{Writes: objects})
	if fault.CodeOf(err) == fault.InvalidArgument { // only the values' sizes have not been checked
		r := slices.MaxFunc(rows, func(a, b objectRow) int { return len(a.Value) - len(b.Value) })
		err = invalid("%s: %s", r.place, fault.Of(err).Message)
	}
	return ImportedObjects{len(objects)}, err
}

func checkOwners(c *route.Call, objects []storage.Object, rows []objectRow) error {
	names, err := usernames(c, convert(objects, func(o storage.Object) grid.ID { return o.Owner }))
	for i := 0; i < len(objects) && err == nil; i++ {
		if owner := objects[i].Owner; owner != (grid.ID{}) && names[owner] == "" {
			err = invalid("%s: the user %v has no account", rows[i].place, owner)
		}
	}
	return err
}

// parseObjects stops reading after one row more than ImportObjectsMax.
func parseObjects(file []byte) (rows []objectRow, _ error) {
	notUnicode := sheet.CheckUnicode(file) // a wrong guess would be stored for good
	text, err := sheet.Decode(file)
	err = cmp.Or(err, notUnicode)
	if start := strings.TrimSpace(text); err != nil || start == "" {
		return nil, err
	} else if start[0] == '[' || start[0] == '{' {
		return parseJSONObjects(text)
	}
	r := sheet.NewReader(text)
	if !r.Next() {
		return nil, r.Err
	}
	heading := convert(convert(r.Cells, sheet.Unquote), strings.TrimSpace)
	columns := convert(objectColumns, func(name string) int {
		return slices.IndexFunc(heading, func(h string) bool { return strings.EqualFold(h, name) })
	})
	if i := slices.Index(columns, -1); i >= 0 {
		return nil, fmt.Errorf("its first line lacks the column %s", objectColumns[i])
	}
	cell := func(i int) string { return sheet.Unquote(strings.TrimLeft(r.Cells[columns[i]], " ")) }
	for len(rows) <= ImportObjectsMax && r.Next() {
		if len(r.Cells) != len(heading) {
			return nil, fmt.Errorf("line %d: wrong number of fields", r.Line)
		}
		rows = append(rows, objectRow{cell(0), cell(1), cell(2), []byte(cell(3)),
			[]byte(cell(4)), []byte(cell(5)), fmt.Sprint("line ", r.Line)})
	}
	return rows, r.Err
}

func parseJSONObjects(text string) (rows []objectRow, _ error) {
	err := json.Unmarshal([]byte(text), new(struct{})) // only checks the syntax
	if bad, ok := errors.AsType[*json.SyntaxError](err); ok {
		return nil, fmt.Errorf("line %d: %w", 1+strings.Count(text[:bad.Offset], "\n"), err)
	}
	in := json.NewDecoder(strings.NewReader(text))
	if start, _ := in.Token(); start != json.Delim('[') {
		return nil, errors.New("want an array of objects")
	}
	for in.More() && len(rows) <= ImportObjectsMax {
		row := objectRow{place: fmt.Sprint("object ", len(rows)+1)}
		if in.Decode(&row) != nil {
			return nil, fmt.Errorf("%s: collection, key and user_id must be strings", row.place)
		}
		rows = append(rows, row)
	}
	return rows, nil
}

func (r *objectRow) object() (o storage.Object, err error) {
	// Nakama numbers the permissions in this order. A default of 0 would lock owners out.
	access := []storage.Access{storage.ByNone, storage.ByOwner, storage.ByAll}
	read := slices.Index([]string{"0", "1", "2"}, strings.Trim(string(r.Read), `" `))
	write := slices.Index([]string{"0", "1"}, strings.Trim(string(r.Write), `" `))
	longest := max(utf8.RuneCountInString(r.Collection), utf8.RuneCountInString(r.Key))
	switch o.Owner, err = grid.ParseID(strings.ToLower(r.User)); {
	case err != nil:
		return o, fmt.Errorf("user_id must be a user id, or %v for a global object", grid.ID{})
	case r.Collection == "" || r.Key == "" ||
		r.Collection != strings.TrimSpace(r.Collection) || r.Key != strings.TrimSpace(r.Key):
		return o, errors.New("the collection or key is empty, or begins or ends with a space")
	case longest > storage.NameCharactersMax || strings.Contains(r.Collection+r.Key, "\x00"):
		return o, fmt.Errorf("the collection and key can have up to %d characters, and no U+0000",
			storage.NameCharactersMax)
	case !grid.IsObject(r.Value):
		return o, errors.New("the value must be a JSON object")
	case read < 0:
		return o, fmt.Errorf("permission_read must be 0, 1 or 2, not %.16q", r.Read)
	case write < 0:
		return o, fmt.Errorf("permission_write must be 0 or 1, not %.16q", r.Write)
	}
	return storage.Object{Collection: r.Collection, Key: r.Key, Owner: o.Owner,
		Value: string(r.Value), Read: access[read], Write: access[write]}, nil
}

// uploaded decodes a field that holds a file.
func uploaded(field, text string) ([]byte, error) {
	file, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return nil, invalid("%s must be in base64", field)
	}
	return file, nil
}
