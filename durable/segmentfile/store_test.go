package segmentfile

import (
	"bytes"
	"errors"
	"io"
	"runtime"
	"slices"
	"syscall"
	"testing"
	"testing/iotest"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/thronggrid/throng/durable/disk"
	"github.com/thronggrid/throng/grid/core/clock"
	"github.com/thronggrid/throng/grid/core/segment"
)

type testStore struct {
	*Store
	damages int
}

func newStore(fs vfs.FS) *testStore {
	s := new(testStore)
	s.Store = New(Options{FS: fs, Dir: "/data/segments/0", Clock: clock.Real(), Damaged: func(error) { s.damages++ }})
	return s
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func content(n byte) []byte { return bytes.Repeat([]byte{n, 1, 2}, 1000) }

func (s *testStore) write(t testing.TB, n byte) (segment.File, segment.Extent) {
	w := segment.NewWriter(s)
	at := w.Append(content(n))
	f := w.Finish()
	must(t, w.Err())
	return f, at
}

func read(f segment.File, at segment.Extent) (_ []byte, err error) {
	defer segment.Catch(&err)
	return segment.Read(f, at), nil
}

func noPause() error { return nil }

func TestOnlySyncedFilesSurviveACrash(t *testing.T) {
	fs := vfs.NewCrashableMem()
	must(t, fs.MkdirAll("/data", 0o755))
	root, err := fs.OpenDir("/")
	must(t, err)
	must(t, root.Sync())
	s := newStore(fs)
	synced, at := s.write(t, 1)
	must(t, s.Sync([]segment.File{synced}))
	unsynced, _ := s.write(t, 2)
	s = newStore(fs.CrashClone(vfs.CrashCloneCfg{}))
	if got, err := read(s.Open(synced.Info()), at); err != nil || !bytes.Equal(got, content(1)) {
		t.Errorf("the synced file: %v", err)
	}
	if _, err := read(s.Open(unsynced.Info()), at); err == nil || s.damages != 1 {
		t.Errorf("the lost file: %v, with %d reports", err, s.damages)
	}
}

func TestCollectKeepsWhatIsReachable(t *testing.T) {
	fs := vfs.NewMem()
	earlier := newStore(fs)
	earlier.write(t, 0)
	_, err := earlier.Create()
	must(t, err)
	s := newStore(fs)
	kept, at := s.write(t, 1)
	s.write(t, 1) // the same content
	s.write(t, 2)
	unfinished, err := s.Create()
	must(t, err)
	runtime.GC()
	must(t, s.Collect())
	if names, _ := s.list(); len(names) != 2 {
		t.Errorf("the directory has %q, want one finished and one unfinished file", names)
	}
	unfinished.Cancel()
	_, err = read(kept, at)
	must(t, err)

	must(t, fs.Remove(kept.(*file).path))
	must(t, s.Collect())
	must(t, s.Collect())
	if s.damages != 1 {
		t.Error("an open file has disappeared unnoticed")
	}
	runtime.KeepAlive(kept)
}

func TestScrubFindsDamage(t *testing.T) {
	overwrite := func(change func([]byte) []byte) func(vfs.FS, string) {
		return func(fs vfs.FS, path string) {
			in, err := fs.Open(path)
			must(t, err)
			b, err := io.ReadAll(in)
			must(t, err)
			out, err := fs.Create(path, vfs.WriteCategoryUnspecified)
			must(t, err)
			_, err = out.Write(change(b))
			must(t, err)
		}
	}
	for name, damage := range map[string]func(vfs.FS, string){
		"flipped":   overwrite(func(b []byte) []byte { b[len(b)/2] ^= 1; return b }),
		"truncated": overwrite(func(b []byte) []byte { return b[:len(b)-1] }),
		"deleted":   func(fs vfs.FS, path string) { must(t, fs.Remove(path)) },
	} {
		fs := vfs.NewMem()
		f, at := newStore(fs).write(t, 1)
		s := newStore(fs)
		must(t, s.Scrub([]segment.File{s.Open(f.Info())}, noPause))
		damage(fs, f.(*file).path)
		for finder, find := range map[string]func(*testStore, []segment.File){
			"a read":   func(_ *testStore, files []segment.File) { _, _ = read(files[0], at) },
			"a sender": func(_ *testStore, files []segment.File) { _, _ = io.ReadAll(NewSender(files, included)) },
			"a scrub":  func(s *testStore, files []segment.File) { must(t, s.Scrub(files, noPause)) },
		} {
			s = newStore(fs)
			files := []segment.File{s.Open(f.Info())}
			find(s, files)
			if s.damages != 1 || !s.IsDamaged(f.Info().Name) {
				t.Errorf("%s: %s gives %d reports", name, finder, s.damages)
			}
			runtime.KeepAlive(files)
		}
	}
}

func included(segment.Name) Content { return Included }

// A snapshot refers to a damaged file, so its replacement must survive a power loss at once.
func TestDamagedFileIsReplaced(t *testing.T) {
	fs := vfs.NewCrashableMem()
	s := newStore(fs)
	f, at := s.write(t, 1)
	must(t, errors.Join(s.Sync([]segment.File{f}), disk.SyncDir(fs, "/")))
	handle, err := fs.OpenReadWrite(f.(*file).path, vfs.WriteCategoryUnspecified)
	must(t, err)
	_, err = handle.WriteAt([]byte("?"), 5)
	must(t, errors.Join(err, handle.Sync()))
	if _, err := read(f, at); err == nil {
		t.Fatal("the damage is not found")
	}

	intact, _ := newStore(vfs.NewMem()).write(t, 1)
	_, _, err = s.receive(bytes.NewReader(stream(t, []segment.File{intact}, nil)))
	must(t, err)
	if _, err := read(f, at); err != nil || s.IsDamaged(f.Info().Name) {
		t.Errorf("the file is not repaired: %v", err)
	}
	restarted := newStore(fs.CrashClone(vfs.CrashCloneCfg{}))
	must(t, restarted.Verify(restarted.Open(f.Info()), noPause))
}

func TestFileCanBePutBackByHand(t *testing.T) {
	fs := vfs.NewMem()
	s := newStore(fs)
	f, _ := s.write(t, 1)
	must(t, s.Sync([]segment.File{f}))
	must(t, fs.Rename(f.(*file).path, "/aside"))
	if s.Verify(f, noPause) == nil {
		t.Fatal("the missing file is not noticed")
	}
	must(t, fs.Rename("/aside", f.(*file).path))
	if err := s.Verify(f, noPause); err != nil || s.IsDamaged(f.Info().Name) {
		t.Errorf("the file still counts as damaged: %v", err)
	}
}

func TestDamagedFileIsNeverSynced(t *testing.T) {
	s := newStore(vfs.NewMem())
	f, _ := s.write(t, 1)
	_ = f.Fail(errors.New("the sync failed"))
	if s.Sync([]segment.File{f}) == nil {
		t.Error("a snapshot may refer to a file that is not on disk")
	}
}

// The snapshot that Sync precedes lets the log, or the file's predecessor, be deleted.
func TestSyncVerifiesNewFiles(t *testing.T) {
	fs := vfs.NewMem()
	s := newStore(fs)
	f, _ := s.write(t, 1)
	handle, err := fs.OpenReadWrite(f.(*file).path, vfs.WriteCategoryUnspecified)
	must(t, err)
	_, err = handle.WriteAt([]byte("?"), 5)
	must(t, err)
	if s.Sync([]segment.File{f}) == nil {
		t.Error("a snapshot may refer to a damaged file")
	}
}

// crowdedFS fails to open files a few times.
type crowdedFS struct {
	vfs.FS
	failures *int
}

func (fs crowdedFS) Open(name string, o ...vfs.OpenOption) (vfs.File, error) {
	if *fs.failures > 0 {
		*fs.failures--
		return nil, syscall.EMFILE
	}
	return fs.FS.Open(name, o...)
}

func TestReadWaitsForAFileDescriptor(t *testing.T) {
	failures := 0
	s := newStore(crowdedFS{vfs.NewMem(), &failures})
	f, at := s.write(t, 1)
	failures = 3
	if _, err := read(f, at); err != nil || s.damages > 0 || failures > 0 {
		t.Errorf("the read gives %v, and %d reports", err, s.damages)
	}
}

func stream(t testing.TB, files []segment.File, has map[segment.Name]bool) []byte {
	sender := NewSender(files, func(name segment.Name) Content {
		if has[name] {
			return Present
		}
		return Included
	})
	b, err := io.ReadAll(iotest.HalfReader(sender))
	if err != nil || int64(len(b)) != sender.Size {
		t.Fatalf("sent %d of %d bytes: %v", len(b), sender.Size, err)
	}
	return append(b, "snapshot\xc1"...)
}

func (s *testStore) receive(r io.Reader) ([]segment.File, string, error) {
	var rest bytes.Buffer
	receiver := s.NewReceiver(&rest)
	_, err := io.Copy(receiver, r)
	if closeErr := receiver.Close(); err == nil {
		err = closeErr
	}
	return receiver.Files, rest.String(), err
}

func TestTransfer(t *testing.T) {
	from, to := newStore(vfs.NewMem()), newStore(vfs.NewMem())
	one, at := from.write(t, 1)
	two, _ := from.write(t, 2)
	partial := stream(t, []segment.File{one, two}, map[segment.Name]bool{one.Info().Name: true})
	if _, _, err := to.receive(bytes.NewReader(partial)); err == nil {
		t.Error("a snapshot was accepted without one of its segments")
	}
	whole := stream(t, []segment.File{one}, nil)
	if _, _, err := to.receive(bytes.NewReader(whole[:100])); err == nil {
		t.Error("a truncated segment was accepted")
	}
	first, _, err := to.receive(bytes.NewReader(whole))
	must(t, err)
	files, rest, err := to.receive(iotest.OneByteReader(bytes.NewReader(partial)))
	if err != nil || len(files) != 2 || files[0] != first[0] || rest != "snapshot\xc1" {
		t.Fatalf("received %d files and %q: %v", len(files), rest, err)
	}
	if got, err := read(files[1], at); err != nil || !bytes.Equal(got, content(2)) || files[1].Info() != two.Info() {
		t.Errorf("the received file differs: %v", err)
	}
}

func FuzzReceiver(f *testing.F) {
	one, _ := newStore(vfs.NewMem()).write(f, 1)
	f.Add(stream(f, []segment.File{one}, nil))
	f.Fuzz(func(t *testing.T, data []byte) {
		s := newStore(vfs.NewMem())
		files, _, _ := s.receive(bytes.NewReader(data))
		names, _ := s.list()
		intact := slices.DeleteFunc(files, func(f segment.File) bool { // the others were sent as Lost
			return !slices.Contains(names, fileName(f.Info().Name))
		})
		_, err := io.ReadAll(NewSender(intact, included))
		must(t, err)
	})
}

// A process that stops while it verifies a link leaves a temporary name, which the next one uses again.
func TestLinkReplacesAnUnfinishedFile(t *testing.T) {
	fs := vfs.NewMem()
	source := newStore(fs)
	original, at := source.write(t, 1)
	options := Options{FS: fs, Dir: "/data/segments/1", Clock: clock.Real()}
	_, err := New(options).link(original.(*file).path)
	must(t, err)

	restarted := New(options)
	f := restarted.Expect(original.Info())
	must(t, restarted.Link(f, source.Store, noPause))
	if got, err := read(f, at); err != nil || !bytes.Equal(got, content(1)) {
		t.Errorf("the linked file: %v", err)
	}
}
