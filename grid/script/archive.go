package script

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// builtPrefix begins the paths of an archive's built files. Files of a module directory whose names
// start with a dot are never loaded.
const builtPrefix = "."

// sourcesPrefix begins the comment of an archive, which holds the checksum of its sources.
const sourcesPrefix = "sources "

// Archive returns the modules and their data files as a zip archive, which Unpack can read. The
// bytes depend on the version of Go that compresses them, so compare archives with SameFiles.
func (m *Modules) Archive() []byte {
	var b bytes.Buffer
	w := zip.NewWriter(&b)
	for _, name := range slices.Sorted(maps.Keys(m.files)) {
		file, _ := w.Create(name) // writing to memory does not fail
		_, _ = file.Write(m.files[name])
	}
	_ = w.SetComment(sourcesPrefix + m.sourceChecksum()) // fails only for 64 KiB
	_ = w.Close()
	return b.Bytes()
}

// sourceChecksum identifies the files that the modules were made from. Nodes store it, so another
// release must compute the same value, or it would take script_dir for changed.
func (m *Modules) sourceChecksum() string {
	sum := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(m.files)) {
		if !strings.HasPrefix(name, builtPrefix) {
			fmt.Fprintf(sum, "%q %x\n", name, sha256.Sum256(m.files[name]))
		}
	}
	for _, p := range m.programs {
		_, _ = io.WriteString(sum, p.Sources)
	}
	return fmt.Sprintf("%x", sum.Sum(nil))
}

// SourceChecksum identifies the files that an archive was made from, whichever release has built
// it. It returns "" for an archive of 0.7.0 or earlier, or one that Archive has not made.
func SourceChecksum(archive []byte) string {
	files, err := openArchive(archive)
	if err != nil {
		return ""
	}
	if checksum, found := strings.CutPrefix(files.Comment, sourcesPrefix); found {
		return checksum
	}
	return ""
}

// SameSources reports whether two archives were made from the same files. It falls back to
// SameFiles if one has no SourceChecksum.
func SameSources(a, b []byte) bool {
	first, second := SourceChecksum(a), SourceChecksum(b)
	if first == "" || second == "" {
		return SameFiles(a, b)
	}
	return first == second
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
func SameFiles(a, b []byte) bool { return sameArchives(a, b, sameFile) }

// SameUnbuiltFiles is like SameFiles, but ignores the content of built files.
func SameUnbuiltFiles(a, b []byte) bool {
	return sameArchives(a, b, func(x, y *zip.File) bool {
		isBuilt := x.Name == y.Name && strings.HasPrefix(x.Name, builtPrefix)
		return isBuilt || sameFile(x, y)
	})
}

func sameArchives(a, b []byte, same func(x, y *zip.File) bool) bool {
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
	return slices.EqualFunc(first.File, second.File, same)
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
