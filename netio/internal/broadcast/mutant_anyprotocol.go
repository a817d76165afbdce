//go:build mutant_anyprotocol

package broadcast

// anyProtocol enables a deliberate bug, to check that the tests catch it. A broadcast is normally
// encoded once for each client protocol, such as Nakama's JSON and protobuf. With the bug, the
// first of these encodings is reused, so a JSON client may receive protobuf.
const anyProtocol = true
