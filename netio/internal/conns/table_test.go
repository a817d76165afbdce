package conns

import (
	"testing"
)

// Looking up a connection by number succeeds until the connection is removed. The old number must not match a later
// connection that reuses the same table row.
func TestTable(t *testing.T) {
	var tab table
	a, b, c := &Conn{}, &Conn{}, &Conn{}
	tab.add(a)
	tab.add(b)
	if tab.get(a.Number()) != a || tab.get(b.Number()) != b || tab.live != 2 {
		t.Fatal("what was added is not found")
	}
	tab.remove(a)
	tab.add(c)
	if uint32(c.Number()) != uint32(a.Number()) || c.Number() == a.Number() {
		t.Errorf("handles %x and %x: want the same place, another generation", a.Number(), c.Number())
	}
	if tab.get(a.Number()) != nil || tab.get(c.Number()) != c || tab.get(99) != nil {
		t.Error("a handle of the past finds somebody")
	}
}
