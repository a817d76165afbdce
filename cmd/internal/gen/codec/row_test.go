package main

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/thronggrid/throng/grid"
	"github.com/thronggrid/throng/grid/fault"
	"github.com/thronggrid/throng/grid/record"
)

func TestRow(t *testing.T) {
	table := guild{}.table(record.Table{Name: "guilds"})
	const columns = "[{id a UUID}] [{initial text} {open a uint} {size a uint} " +
		"{home an int} {away an int} {rank a uint}]"
	if got := fmt.Sprint(table.Key, table.Columns); got != columns || table.Check() != nil {
		t.Errorf("the table has the columns %s (%v), want %s", got, table.Check(), columns)
	}
	for _, tc := range []struct {
		guild
		columns, doc string
	}{
		{guild{Motto: []byte("m")}, `["" 0 0 0 0 1]`,
			"\x84\xa5title\xa0\xa5motto\xc4\x01m\xa5since\x00\xa5owner\xc0"},
		{guild{ID: grid.ID{1}, Open: true, Size: 2, Wins: [2]int64{3, -4}, Rank: 5,
			Owner: grid.ID{15: 6}, Title: "Owls"},
			`["O" 1 2 3 -4 6]`, "\x82\xa5title\xa4Owls\xa5owner\xc4\x10" + strings.Repeat("\x00", 15) + "\x06"},
	} {
		row := tc.row()
		err := table.CheckRow(row)
		if err != nil || fmt.Sprint(row.Columns) != tc.columns || string(row.Doc) != tc.doc {
			t.Errorf("%+v is stored as %v %q, %v", tc.guild, row.Columns, row.Doc, err)
		}
		if got, err := parseGuild(row); err != nil || !reflect.DeepEqual(got, tc.guild) {
			t.Errorf("%+v comes back as %+v, %v", tc.guild, got, err)
		}
		if got := guildOf(row); got.Rank != tc.Rank || got.Title != "" {
			t.Errorf("the columns of %+v come back as %+v", tc.guild, got)
		}
	}
	if got, err := parseGuild(nil); err != nil || !reflect.DeepEqual(got, guildOf(nil)) || got.Rank != 0 {
		t.Errorf("a nil row gives %+v, %v", got, err)
	}
}

func TestDocuments(t *testing.T) {
	if doc := new(note).appendDocument(nil); doc != nil {
		t.Errorf("an empty document is stored as %q", doc)
	}
	for doc, want := range map[string]string{"": "", "\x82\xa3new\x91\xc0\xa4text\xa1a": "a"} {
		if got, err := parseNote(&record.Row{Doc: []byte(doc)}); err != nil || got.Text != want {
			t.Errorf("%q decodes as %q, %v", doc, got.Text, err)
		}
	}
	doc := (&score{7}).appendDocument(nil)
	if got, err := parseScore(&record.Row{Doc: doc}); err != nil || got.Points != 7 || string(doc) != "\x81\xa0\x07" {
		t.Errorf("%q decodes as %v, %v", doc, got, err)
	}
}

func TestDamagedDocumentNamesItsRow(t *testing.T) {
	g := guild{ID: grid.ID{1}}
	for _, doc := range []string{"", "\x81", "\x80\xc0", "\x81\xa5title\x01", "\x81\xa5owner\xc4\x00"} {
		row := g.row()
		row.Doc = []byte(doc)
		_, err := parseGuild(row)
		if fault.CodeOf(err) != fault.Internal || !strings.Contains(err.Error(), g.ID.String()) {
			t.Errorf("%q: %v", doc, err)
		}
	}
}

func TestInvalidRows(t *testing.T) {
	for fields, want := range map[string]string{
		"A int":                               "needs a field with a key tag",
		"A int `column:\"a\" doc:\"a\"`":      "needs a field with a key tag",
		"A, B int `doc:\"a\"`":                `two fields have the doc name "a"`,
		"A float64 `key:\"a\"`":               "a column cannot hold type float64",
		"A int `key:\"a,omitempty\"`":         `unknown key option or format "omitempty"`,
		"A int `doc:\"a,omitemty\"`":          `unknown doc option or format "omitemty"`,
		"A grid.ID `doc:\"a,user,id\"`":       "only one format",
		"A int `doc:\"a,view\"`":              "view does not apply",
		"A int `doc:\"a,grouped\"`":           "must follow an optional field",
		"A int `doc:\"a\"`; B int `doc:\"\"`": "needs a name",
	} {
		expectError(t, "//codec:generate row\ntype T struct{"+fields+"}", "a.go:3:", want)
	}
}
