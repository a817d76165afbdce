//go:build !mutant_anyprotocol

package broadcast

// anyProtocol is false in normal builds. The build tag mutant_anyprotocol sets it, which enables a
// deliberate bug: clients may receive broadcasts encoded for the wrong protocol.
const anyProtocol = false
