package grid

import (
	"strconv"
	"strings"
	"testing"
	"uuid"
)

// TestUserIDGolden checks that credentials always give the same user ids. If the ids changed, players would lose access
// to their stored data.
func TestUserIDGolden(t *testing.T) {
	for _, tc := range []struct{ provider, id, want string }{
		{"custom", "carlsen", "3bba2a60-2e1f-5158-bc46-d12c023a70c2"},
		{"custom", "", "3a37c012-52a7-5cfd-9ca8-1e9e3f9397ca"},
		{"", "", "b59fc885-94da-5d60-9d87-e2b594d280d6"},
		{"device", "0d6d3e2e-…", "e1fb31b2-caaa-5bdb-a149-9b3e22781350"},
	} {
		if got := UserID(tc.provider, tc.id).String(); got != tc.want {
			t.Errorf("UserID(%q, %q) = %s, want %s", tc.provider, tc.id, got, tc.want)
		}
	}
}

// TestDeriveID uses the example of RFC 9562, and values from Python's uuid5.
func TestDeriveID(t *testing.T) {
	dns := ID(uuid.MustParse("6ba7b810-9dad-11d1-80b4-00c04fd430c8"))
	for want, got := range map[string]ID{
		"2ed6657d-e927-568b-95e1-2665a8aea6a2": DeriveID(dns, "www.example.com"),
		"e129f27c-5103-5c5c-844b-cdf0a15e160d": DeriveID(ID{}, ""),
		"19df9bee-3ed4-5323-8e07-457d8ab8524f": ClientID(dns, []byte("nonce")),
	} {
		if got.String() != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestParseUUID(t *testing.T) {
	const text = "6ba7b810-9dad-11d1-80b4-00c04fd430c8"
	digits := strings.ReplaceAll(text, "-", "")
	for _, good := range []string{text, strings.ToUpper(text), digits, "{" + text + "}", `"` + text + `"`,
		"urn:uuid:" + text, "URN:UUID:" + text} {
		if id, err := ParseUUID(good); err != nil || id.String() != text {
			t.Errorf("%s: got %s, %v", good, id, err)
		}
	}
	for _, bad := range []string{"", text[1:], " " + text, text[:35] + "g", digits + "0000", "{" + digits + "}",
		"{{" + text + "}}", "urn:uuid:" + digits, "urn:guid:" + text} {
		if id, err := ParseUUID(bad); err == nil || id != (ID{}) {
			t.Errorf("%s: got %s, %v", bad, id, err)
		}
	}
}

// TestSlotGolden checks that keys always hash to the same slots. If the hash changed, requests would look for stored
// boards in the wrong slots.
func TestSlotGolden(t *testing.T) {
	for key, want := range map[string]Slot{
		"":               2457, // the key's xxhash64 is ef46db3751d8e999
		"a":              3675, // the key's xxhash64 is d24ec4f1a98c6e5b
		"world":          495,
		"weekly/2026-47": 2165,
		"board/1":        692,
	} {
		if got := SlotOf(key); got != want {
			t.Errorf("SlotOf(%q) = %d, want %d", key, got, want)
		}
		if got := SlotOf([]byte(key)); got != want {
			t.Errorf("SlotOf of the bytes of %q = %d, want %d", key, got, want)
		}
	}
}

// TestSlotSpread checks that realistic names spread evenly over the slots. The mean is 256 keys per slot and the
// standard deviation is 16, so a good hash stays well between half and double the mean.
func TestSlotSpread(t *testing.T) {
	var counts [Slots]int
	const mean = 256
	for i := range mean * Slots {
		counts[SlotOf("weekly/"+strconv.Itoa(i))]++
	}
	for slot, n := range counts {
		if n < mean/2 || n > mean*2 {
			t.Errorf("slot %d holds %d of %d keys, about %d expected", slot, n, mean*Slots, mean)
		}
	}
}

// TestParseID checks that ParseID accepts exactly the format of String.
func TestParseID(t *testing.T) {
	id := UserID("custom", "carlsen")
	if got, err := ParseID(id.String()); got != id || err != nil {
		t.Errorf("%v, %v", got, err)
	}
	text := id.String()
	for _, bad := range []string{"", "x", strings.ToUpper(text), strings.ReplaceAll(text, "-", ""), text + " ",
		text[:35] + "g", strings.Replace(text, "-", "0", 1)} {
		if got, err := ParseID(bad); err == nil || got != (ID{}) {
			t.Errorf("%q is %v", bad, got)
		}
	}
}
