package js_test

import "testing"

func TestSortableIndexFieldsAreOptional(t *testing.T) {
	g := start(t, inInit(`
		init.registerStorageIndex("a", "cards", "", ["name"], ["name"], 10, true)
		init.registerStorageIndex("b", "cards", undefined, ["name"], 10, true)`))
	indexes, _ := g.Runtime.Indexes()
	equal(t, len(indexes), 2)
	for _, d := range indexes {
		equal(t, d.Entries, 10)
		equal(t, d.Only, true)
	}
}
