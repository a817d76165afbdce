package script

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"maps"
	"slices"
)

// Archive returns the modules and their data files as a zip archive, which Unpack can read. The
// bytes depend on the version of Go that compresses them, so compare archives with SameFiles.
func (m *Modules) Archive() []byte {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, name := range slices.Sorted(maps.Keys(m.files)) {
		file, _ := w.Create(name) // writing to memory does not fail
		_, _ = file.Write(m.files[name])
	}
	_ = w.Close()
	return b.Bytes()
}

// Unpack compiles the modules in an archive. Empty input gives an empty set.
func (all Languages) Unpack(archive []byte) (*Modules, error) {
	if len(archive) == 0 {
		return &Modules{}, nil
	}
	files, err := openArchive(archive)
	if err != nil {
		return nil, fmt.Errorf("unpack the modules: %w", err)
	}
	return all.Read(Directory{FS: files, Packed: true})
}

func openArchive(archive []byte) (*zip.Reader, error) {
	return zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
}

// SameFiles reports whether two results of Archive hold the same files, in any compression.
func SameFiles(a, b []byte) bool {
	if bytes.Equal(a, b) {
		return true
	}
	first, err := openArchive(a)
	if err != nil {
		return false
	}
	second, err := openArchive(b)
	if err != nil {
		return false
	}
	return slices.EqualFunc(first.File, second.File, sameFile)
}

func sameFile(a, b *zip.File) bool {
	if a.Name != b.Name || a.UncompressedSize64 != b.UncompressedSize64 || a.CRC32 != b.CRC32 {
		return false
	}
	first, err := unzip(a)
	if err != nil {
		return false
	}
	second, err := unzip(b)
	return err == nil && bytes.Equal(first, second)
}

func unzip(file *zip.File) ([]byte, error) {
	r, err := file.Open()
	if err != nil {
		return nil, err
	}
	defer r.Close()
	return io.ReadAll(r)
}
