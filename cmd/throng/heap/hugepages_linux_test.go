package heap

import (
	"os"
	"slices"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"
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
	want := []span{{0x03291000, 0x052e3000}, {0x170cae400000, 0x170cbd000000}}
	if got := slices.Collect(anonymous([]byte(maps))); !slices.Equal(got, want) {
		t.Errorf("got %x, want %x", got, want)
	}
}

// Only what is all but resident is collapsed, or memory that was given back would be taken again;
// and only whole huge pages, few at a time.
func TestDense(t *testing.T) {
	if os.Getpagesize() != smallBytes {
		return // UseHugePages does nothing there
	}
	absent := []int{0, 0, 0, absentMax + 1, absentMax, hugeBytes / smallBytes, 0, 0}
	memory, err := unix.Mmap(-1, 0, (len(absent)+1)*hugeBytes, unix.PROT_READ|unix.PROT_WRITE,
		unix.MAP_PRIVATE|unix.MAP_ANONYMOUS)
	if err != nil {
		t.Fatal(err)
	}
	defer unix.Munmap(memory)
	_ = unix.Madvise(memory, unix.MADV_NOHUGEPAGE) // a kernel that refuses has none
	skip := -uintptr(unsafe.Pointer(&memory[0])) % hugeBytes
	pages := memory[skip:]
	for i, n := range absent {
		for at := n * smallBytes; at < hugeBytes; at += smallBytes {
			pages[i*hugeBytes+at] = 1
		}
	}
	at := func(page uintptr) uintptr { return uintptr(unsafe.Pointer(&pages[0])) + page*hugeBytes }
	for _, c := range []struct {
		of   span
		want []span
	}{
		{span{at(0), at(8)}, []span{{at(0), at(2)}, {at(2), at(3)}, {at(4), at(5)}, {at(6), at(8)}}},
		{span{at(0) + smallBytes, at(8) - smallBytes}, []span{{at(1), at(3)}, {at(4), at(5)}, {at(6), at(7)}}},
		{span{at(0) + smallBytes, at(1) + smallBytes}, nil},
	} {
		if got := slices.Collect(c.of.dense()); !slices.Equal(got, c.want) {
			t.Errorf("of %x: got %x, want %x", c.of, got, c.want)
		}
	}
}
