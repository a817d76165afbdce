package proxy

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"net/netip"
	"strings"
)

const (
	// HeaderBytesMax is the size of the longest PROXY header.
	HeaderBytesMax = headBytes + 1<<16 - 1
	// SniffBytes is how many bytes IsHeader must see.
	SniffBytes = 4

	lineBytesMax = 107 // longest version 1 header, including CRLF
	headBytes    = 16  // fixed part of version 2; its last 2 bytes give the remaining length

	signature1 = "PROXY"
	signature2 = "\r\n\r\n\x00\r\nQUIT\n"
)

var (
	errSignature = errors.New("it has an unknown signature")
	errLongLine  = fmt.Errorf("its line has more than %d bytes", lineBytesMax)
)

// IsHeader reports whether b starts with a PROXY protocol signature.
func IsHeader(b []byte) bool {
	return hasPrefix(b, signature1[:SniffBytes]) || hasPrefix(b, signature2[:SniffBytes])
}

func hasPrefix(b []byte, prefix string) bool {
	return len(b) >= len(prefix) && string(b[:len(prefix)]) == prefix
}

// Header parses the PROXY header at the start of b. If size exceeds len(b), retry with at least
// size bytes. client is the zero Addr for a proxy's own connections, such as health checks.
func Header(b []byte) (client netip.Addr, size int, err error) {
	if size, err = headerSize(b); err != nil || size > len(b) {
		return netip.Addr{}, size, err
	}
	if hasPrefix(b, signature1) {
		client, err = parseVersion1(string(b[:size]))
	} else {
		client, err = parseVersion2(b[:size])
	}
	if err != nil {
		return netip.Addr{}, 0, err
	}
	return client.Unmap().WithZone(""), size, nil
}

func headerSize(b []byte) (int, error) {
	if hasPrefix(b, signature1) {
		end := bytes.IndexByte(b[:min(len(b), lineBytesMax)], '\n')
		switch {
		case end >= 0:
			return end + 1, nil
		case len(b) >= lineBytesMax:
			return 0, errLongLine
		}
		return len(b) + 1, nil
	}
	for _, signature := range []string{signature1, signature2} {
		if len(b) <= len(signature) && hasPrefix(b, signature[:len(b)]) {
			return len(signature) + 1, nil
		}
	}
	switch {
	case !hasPrefix(b, signature2):
		return 0, errSignature
	case len(b) < headBytes:
		return headBytes, nil
	}
	return headBytes + int(binary.BigEndian.Uint16(b[headBytes-2:])), nil
}

// parseVersion1 returns the source in "PROXY TCP4 SOURCE DESTINATION PORT PORT". It does not
// compare the address families, which nginx mixes if it has itself got the source from a proxy.
func parseVersion1(line string) (netip.Addr, error) {
	text, isEnded := strings.CutSuffix(line, "\r\n")
	fields := strings.Split(text, " ")
	if isEnded && len(fields) >= 2 && fields[0] == signature1 {
		if fields[1] == "UNKNOWN" {
			return netip.Addr{}, nil
		}
		if isTCP := fields[1] == "TCP4" || fields[1] == "TCP6"; isTCP && len(fields) == 6 {
			if source, err := netip.ParseAddr(fields[2]); err == nil {
				return source, nil
			}
		}
	}
	return netip.Addr{}, fmt.Errorf("want TCP4 or TCP6, two addresses and two ports: %q", line)
}

// parseVersion2 returns the source in a whole binary header, and skips its extensions.
func parseVersion2(b []byte) (netip.Addr, error) {
	const local, proxied = 0x20, 0x21
	const unspecified, ipv4, ipv6, unix = 0, 1, 2, 3
	command, family, addresses := b[12], b[13]>>4, b[headBytes:]
	switch {
	case command == local:
		return netip.Addr{}, nil
	case command != proxied:
		return netip.Addr{}, fmt.Errorf("unknown version or command %#02x", command)
	case family == unspecified || family == unix:
		return netip.Addr{}, nil
	case family == ipv4 && len(addresses) >= 2*(4+2):
		return netip.AddrFrom4([4]byte(addresses)), nil
	case family == ipv6 && len(addresses) >= 2*(16+2):
		return netip.AddrFrom16([16]byte(addresses)), nil
	}
	return netip.Addr{}, fmt.Errorf("%d bytes for addresses of family %d", len(addresses), family)
}
