// Package resume cuts the sockets of random chatting sessions. The SDK clients must reconnect,
// resume and catch up. Package transcript checks that every member receives every message once and
// in order.
package resume
