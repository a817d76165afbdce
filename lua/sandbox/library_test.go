package sandbox

import (
	"strings"
	"testing"
	"time"
)

// gives runs pairs of Lua code and expected result. If the expected result starts with "!", the code must fail with an
// error that contains the rest of that string.
func gives(t *testing.T, cases [][2]string) {
	t.Helper()
	for _, x := range cases {
		got, err := run(t, host.New(nil), x[0], small)
		part, fails := strings.CutPrefix(x[1], "!")
		if fails != (err != nil) || fails && !strings.Contains(err.Error(), part) ||
			!fails && got.String() != x[1] {
			t.Errorf("%s\ngot  %.200v, %v\nwant %s", x[0], got, err, x[1])
		}
	}
}

// TestDates compares os.date with the output of GNU date in the C locale.
func TestDates(t *testing.T) {
	const all = `return os.date("!%a %A %b %B|%c|%C %d %D %e %F %g %G %h %H %I %j %m %M " ..
		"%p %r %R %s %S %T %u %U %V %w %W %x %X %y %Y %z %Z %% %Ey %Od", `
	gives(t, [][2]string{
		{all + "1737201600)", "Sat Saturday Jan January|Sat Jan 18 12:00:00 2025|20 18 01/18/25 18 20" +
			"25-01-18 25 2025 Jan 12 12 018 01 00 PM 12:00:00 PM 12:00 1737201600 0" +
			"0 12:00:00 6 02 03 6 02 01/18/25 12:00:00 25 2025 +0000 UTC % 25 18"},
		{all + "1672531205)", "Sun Sunday Jan January|Sun Jan  1 00:00:05 2023|20 01 01/01/23  1 2023" +
			"-01-01 22 2022 Jan 00 12 001 01 00 AM 12:00:05 AM 00:00 1672531205 05 " +
			"00:00:05 7 01 52 0 00 01/01/23 00:00:05 23 2023 +0000 UTC % 23 01"},
		{all + "1735600000)", "Mon Monday Dec December|Mon Dec 30 23:06:40 2024|20 30 12/30/24 30 202" +
			"4-12-30 25 2025 Dec 23 11 365 12 06 PM 11:06:40 PM 23:06 1735600000 40" +
			" 23:06:40 1 52 01 1 53 12/30/24 23:06:40 24 2024 +0000 UTC % 24 30"},
		{`local d = os.date("!*t", 1737201600) return d.yday .. " " .. d.wday`, "18 7"},
		{`return os.date("%Q %", 0)`, "%Q %"},
		{`return os.date(("%c"):rep(1e6))`, "!a string of"},
		{`return os.time(os.date("*t", 1737201601))`, "1737201601"},
		{`return os.time{year = "2024", month = 13, day = "018"}`, "1737201600"},
		{`return os.time{year = 2025, month = 1}`, "!field 'day' missing"},
	})
	east := NewHost(func() time.Time { return time.Unix(0, 0).In(time.FixedZone("", 3600)) })
	if got, err := run(t, east.New(nil), `return os.date("%H")`, small); err != nil || got.String() != "00" {
		t.Error(got, err)
	}
}

func TestSeed(t *testing.T) {
	const draw = `return math.random() .. " " .. math.random(1e9) .. " " .. math.random(-5, 5)`
	s := host.New(nil)
	var got []string
	for _, first := range []string{"math.randomseed(7) ", "", "math.randomseed(7) ", "", "math.randomseed(8) "} {
		v, err := run(t, s, first+draw, small)
		if err != nil {
			t.Fatal(err)
		}
		got = append(got, v.String())
	}
	if got[0] != got[2] || got[1] == got[3] || got[0] == got[4] {
		t.Errorf("%q", got)
	}
	gives(t, [][2]string{
		{`return math.random(1) .. math.random(-3, -3)`, "1-3"},
		{`return math.random(0)`, "!interval is empty"},
		{`return math.random(-9e18, 9e18)`, "!interval is empty"},
	})
}

func TestInsertAndRemove(t *testing.T) {
	const three = `local t = {1, 2, 3, 4} t[#t] = nil `
	gives(t, [][2]string{
		{three + `return table.remove(t) .. #t`, "32"},
		{three + `return table.remove(t, 1) .. table.concat(t)`, "123"},
		{three + `table.remove(t, 0) table.remove(t, 4) return table.concat(t)`, "123"},
		{three + `table.insert(t, 5) table.insert(t, 1, 0) table.insert(t, 6, 6) return table.concat(t)`, "012356"},
		{`local t = {1} t[1] = nil return table.remove(t)`, "nil"},
		{`local t = {} for i = 1, 1e5 do table.insert(t, i) end return #t`, "100000"},
	})
}

func TestFormat(t *testing.T) {
	gives(t, [][2]string{
		{`return ("%d"):format(nil)`, "%!d(nil)"},
		{`return ("%d"):format("abc")`, "%!d(abc)"},
		{`return ("%s"):format()`, "%!s(MISSING)"},
		{`return ("%y"):format(1)`, "%!y(1)"},
		{`return ("100%"):format(1)`, "100%!(NOVERB)"},
		{`return ("%t %b %x"):format(true, 5, "ab")`, "true 101 6162"},
		{`local s = ("x"):rep(3e6) return ("%s%s%s"):format(s, s, s)`, "!a string of"},
		{`return ("%.2f %d%%"):format("1.5", 5, 6)`, "1.50 5%"},
		{`return ("%i %u %+d %04X %x %.3d"):format(3.9, 4, 5, 255, -1, 7)`, "3 4 +5 00FF ffffffffffffffff 007"},
		{`return ("%g %g %e %f"):format(1/3, 1e5, 1, 1/0)`, "0.333333 100000 1.000000e+00 inf"},
		{`return ("%c|%3s|%-3s|%.1s"):format(200, "é", 1, "ab")`, "\xc8| é|1  |a"},
		{`return ("%s %v %q %02s"):format(nil, true, 'a"\n', 5)`, `nil true "a\"\n" 05`},
		{`return ("\255AZ["):lower() .. ("\255az{"):upper() .. ("É"):lower()`, "\xffaz[\xffAZ{é"},
	})
}

func TestNumbers(t *testing.T) {
	gives(t, [][2]string{
		{`return tonumber("1e2") + tonumber(" -0x10\r") + tonumber("010") + tonumber("11", 2)`, "97"},
		{`return tonumber("1_0") or tonumber("nan") or tonumber("inf") or tonumber("") or tonumber("0x") or
			tonumber("1e") or tonumber({}) or tonumber(nil)`, "nil"},
		{`return 1/0 == math.huge and tonumber("1e999") == math.huge`, "true"},
	})
}

func TestBits(t *testing.T) {
	gives(t, [][2]string{
		{`local b = bit32 return table.concat({b.band(), b.band(-1, 6, 3), b.bor(1, 2^32 + 4), b.bxor(3, 5),
			b.bnot(-2), tostring(b.btest(1, 2))}, " ")`, "4294967295 2 5 6 1 false"},
		{`local b = bit32 return ("%x "):rep(8):format(b.lshift(1, 31), b.lshift(1, 32), b.rshift(1, -4),
			b.arshift(2^31, 4), b.arshift(-1, 40), b.arshift(1, -1), b.lrotate(2^31, 1), b.rrotate(1, 1))`,
			"80000000 0 10 f8000000 ffffffff 2 1 80000000 "},
		{`return ("%x "):rep(3):format(bit32.extract(0xabc, 4, 4), bit32.extract(-1, 0, 32),
			bit32.replace(0xabc, 0x11, 4, 4))`, "b ffffffff a1c "},
		{`return bit32.extract(1, 31, 2)`, "!non-existent bits"},
	})
}
