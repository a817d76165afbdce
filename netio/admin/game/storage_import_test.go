package game

import (
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/storage"
)

// FuzzParseObjects checks that whatever an imported file yields is a valid object.
func FuzzParseObjects(f *testing.F) {
	const global = "00000000-0000-0000-0000-000000000000"
	f.Add([]byte(`[{"collection":"a","key":"b","user_id":"` + global + `","value":{},
		"permission_read":2,"permission_write":0}]`))
	f.Add([]byte("sep=;\ncollection;key;user_id;value;permission_read;permission_write\na;b;" + global + ";{};1;1"))
	for _, blank := range []string{"", " \n", "\u00a0\v", "sep=;\n", "[", "[1,\n"} {
		f.Add([]byte(blank))
	}
	f.Fuzz(func(t *testing.T, file []byte) {
		rows, _ := parseObjects(file)
		for _, row := range rows {
			o, err := row.object()
			if err == nil && (o.Key == "" || !grid.IsObject([]byte(o.Value)) || o.Write == storage.ByAll) {
				t.Errorf("%s is %+v", row.place, o)
			}
		}
	})
}
