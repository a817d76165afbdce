package meta

import "testing"

func TestOnlyOneChoiceOfADatabaseWins(t *testing.T) {
	l := newLog()
	founded := found(1)
	founded.Founder.LevelMax = DatabaseLevel
	active := &Database{Number: 2, Active: true, Server: "a", Host: "h", Name: "n", Moved: 1}
	for i, c := range []exchange{
		{founded, 1, "", false},
		{&Database{Number: 1, Server: "a"}, 0, "needs feature level", true},
		{&SetLevel{Level: DatabaseLevel}, 0, "", false},
		{&Database{Number: 1, Server: "a"}, 0, "", false},
		{&Database{Number: 1, Server: "a"}, 0, "", true},
		{&Database{Number: 1, Server: "b"}, 0, "another node has chosen", true},
		{active, 0, "", false},
		{&Database{Number: 1, Server: "a"}, 0, "another node has chosen", true},
	} {
		c.check(t, l, i)
	}
	decoded, err := DecodeTopology(l.Topology().Append(nil))
	if err != nil || decoded.Database != *active {
		t.Errorf("a snapshot holds %+v, %v", decoded, err)
	}
}
