package oldcursor

import (
	"bytes"
	"encoding/base64"
	"encoding/gob"
	"math"
	"testing"
	"time"

	"github.com/thronggrid/throng/grid"
)

type timestamp struct{ Seconds, Nanos int64 }

// binaryID is encoded as Nakama's UUID type is.
type binaryID [16]byte

func (id binaryID) MarshalBinary() ([]byte, error) { return id[:], nil }

type sample struct {
	Mode        uint8
	Zero, Score int64
	Next        bool
	Owner       string
	Raw         []byte
	User        binaryID
	At          time.Time
	Stamp       *timestamp
}

func encodeSample(t testing.TB, id grid.ID, at time.Time) []byte {
	var b bytes.Buffer
	err := gob.NewEncoder(&b).Encode(&sample{200, 0, math.MinInt64, true, id.String(), id[:], binaryID(id), at,
		&timestamp{at.Unix(), int64(at.Nanosecond())}})
	if err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestParseReadsWhatGobWrites(t *testing.T) {
	id, at := grid.ID{0xfb, 0xff, 15: 9}, time.Unix(1_700_000_000, 123_000)
	b := encodeSample(t, id, at)
	for _, encoding := range []*base64.Encoding{base64.StdEncoding, base64.URLEncoding, base64.RawURLEncoding} {
		c, ok := Parse(encoding.EncodeToString(b), "sample")
		if !ok || c.Int("Mode") != 200 || c.Int("Zero") != 0 || c.Int("Score") != math.MinInt64 || !c.Bool("Next") ||
			c.ID("Owner") != id || c.ID("Raw") != id || c.ID("User") != id ||
			!c.Time("At").Equal(at) || !c.Time("Stamp").Equal(at) {
			t.Errorf("got %v, %v", c, ok)
		}
	}
	if _, ok := Decode(b, "another"); ok {
		t.Error("accepted a cursor of another type")
	}
	for n := range b {
		if _, ok := Decode(b[:n], "sample"); ok {
			t.Errorf("accepted the first %d bytes", n)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add(encodeSample(f, grid.ID{1}, time.Unix(1, 0)))
	f.Fuzz(func(_ *testing.T, b []byte) {
		c, _ := Parse(base64.StdEncoding.EncodeToString(b), "sample")
		for name := range c {
			c.ID(name)
			c.Time(name)
		}
	})
}
