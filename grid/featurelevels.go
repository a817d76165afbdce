package grid

// FeatureLevels lists all feature levels in order. A released level never changes, because the
// release's replicas would apply it differently. Everything new belongs to the last, open level.
var FeatureLevels = [...]struct {
	Number   uint64
	Released string // the release's commit, or "" while the level is open
}{
	{1, "f600ec8"},
	{2, "7af55fc2"},
	{3, "d3e51e44"},
	{4, "94fec2e8"},
	{5, "72acebc8"},
	{6, "785f81a77"},
	{7, "9f5f8bdfb"},
	{8, ""},
}

// NextRelease is empty in normal builds. Upgrade tests set it with the linker's -X flag to simulate
// the next release, which supports one more feature level with one extra rule.
var NextRelease string
