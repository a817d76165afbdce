package heap

import (
	"bytes"
	"encoding/binary"
	"slices"
	"testing"
)

func TestAnonymous(t *testing.T) {
	const maps = `00400000-019bc000 r-xp 00000000 fe:00 1317 /bin/throng
031cb000-03291000 rw-p 02dcb000 fe:00 1317 /bin/throng
03291000-052e3000 rw-p 00000000 00:00 0 
170cae400000-170cbd000000 rw-p 00000000 00:00 0    [anon: Go: heap]
170cbd000000-170cc0000000 ---p 00000000 00:00 0 
7f0000000000-7f0000400000 rw-s 00000000 00:01 7 /dev/zero (deleted)
7f0000400000-7f0000800000 rw-p 00000000 fe:00 99 /data/a file
`
	want := []mapping{{0x03291000, 0x052e3000}, {0x170cae400000, 0x170cbd000000}}
	if got := slices.Collect(anonymous([]byte(maps))); !slices.Equal(got, want) {
		t.Errorf("got %x, want %x", got, want)
	}
}

// Only what is all but resident is collapsed, or memory that was given back would be taken again.
func TestDense(t *testing.T) {
	const present, swapped, pages = 1<<63 | 1<<56, 1 << 62, hugeBytes / smallBytes
	var pagemap []byte
	for _, absent := range []int{0, 0, absentMax + 1, absentMax, pages, 0} {
		for page := range pages {
			entry := uint64(present)
			if page < absent {
				entry = swapped * uint64(page%2)
			}
			pagemap = binary.LittleEndian.AppendUint64(pagemap, entry)
		}
	}
	for m, want := range map[mapping][]uintptr{
		{0, 6 * hugeBytes}:                     {0, hugeBytes, 3 * hugeBytes, 5 * hugeBytes},
		{smallBytes, 6*hugeBytes - smallBytes}: {hugeBytes, 3 * hugeBytes},
		{smallBytes, hugeBytes + smallBytes}:   nil,
		{5 * hugeBytes, 9 * hugeBytes}:         {5 * hugeBytes}, // the rest cannot be read
	} {
		if got := slices.Collect(m.dense(bytes.NewReader(pagemap))); !slices.Equal(got, want) {
			t.Errorf("of %x: got %x, want %x", m, got, want)
		}
	}
}
