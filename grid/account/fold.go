package account

import (
	"cmp"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/cases"
	"golang.org/x/text/unicode/norm"
)

// plainLetters replaces the lower-case letters that Unicode does not split into a base and a mark.
var plainLetters = strings.NewReplacer("ø", "o", "ł", "l", "đ", "d", "ð", "d", "ħ", "h", "ı", "i",
	"ŧ", "t", "æ", "ae", "œ", "oe", "þ", "th")

// foldCase ignores only case. Unlike case folding, ToLower maps the Turkish İ to a plain i.
func foldCase(name string) string {
	return norm.NFC.String(cases.Fold().String(strings.ToLower(name)))
}

// Fold returns the form in which a search compares names. It ignores case, accents, character
// width, invisible characters, and the difference between hiragana and katakana.
func Fold(name string) string {
	name = strings.ReplaceAll(name, "\x00", " ") // a zero byte would end the name in the index
	if !strings.ContainsFunc(name, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return strings.ToLower(name)
	}
	// ToLower is for Cherokee, which folds to upper case.
	folded := strings.ToLower(cases.Fold().String(norm.NFKD.String(name)))
	plain := strings.Map(func(r rune) rune {
		switch {
		case unicode.In(r, unicode.Mn, unicode.Me, unicode.Cf):
			return -1
		case r >= 'ァ' && r <= 'ヶ':
			return r - 'ァ' + 'ぁ'
		}
		return r
	}, folded)
	// Composing again keeps Korean syllables whole.
	return norm.NFC.String(cmp.Or(plainLetters.Replace(plain), folded))
}
