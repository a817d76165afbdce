package credential

// NamedKeyPrefix starts every named API key. It distinguishes such a key from the server key and
// the admin token, and lets secret scanners find a leaked one.
const NamedKeyPrefix = "throng_key_"
