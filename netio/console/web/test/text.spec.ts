import { expect, test } from "@playwright/test";
import { toCsv } from "../src/ui/csv";
import { formatNumber, revealHidden } from "../src/ui/format";
import { compactJson, indentJson, plainText } from "../src/ui/jsontext";

test("formatting JSON changes only whitespace", () => {
  const text = String.raw`{"b":9007199254740993,"2":[1.10,-0,1e999,{},[]],"1":"a \" {,\\","__proto__":null}`;
  expect(compactJson(indentJson(text))).toBe(text);
  expect(indentJson('{"a":[1,{}]}')).toBe('{\n  "a": [\n    1,\n    {}\n  ]\n}');
  expect(compactJson("[1 2]")).toBe("[1 2]");
  expect(indentJson("[".repeat(2000) + "]".repeat(2000)).length).toBeLessThan(200_000);
});

test("spreadsheets neither run nor round CSV cells", () => {
  for (const cell of ["=1+1", "+1", "-1+1", "@a", " =1", "\tx", "\u200b=1", "＝1", "9007199254740993"]) {
    expect(toCsv([[cell]])).toBe(`\ufeff"'${cell}"\r\n`);
  }
  expect(toCsv([["a;=1+1;b", "a\n @b"]])).toBe(`\ufeff"a;'=1+1;b","a\n '@b"\r\n`);
  expect(toCsv([[-5, "12", 'a",\n', undefined]], [false, true])).toBe('\ufeff"-5","12","a"",\n",""\r\n');
});

test("spreadsheets do not convert names", () => {
  for (const name of ["007", "1e5", "3/4", "MAR1", "TRUE"]) expect(toCsv([[name]])).toContain(`"'${name}"`);
  for (const name of ["Mario", "e", "R2D2", "2030-01-31T14:05:09Z"]) expect(toCsv([[name]])).toContain(`"${name}"`);
});

test("a chat message is shown as plain text that hides nothing", () => {
  expect(plainText(String.raw`{"text":"\u0442\u044b"}`)).toBe("ты");
  expect(plainText(String.raw`{"text":"hi", "text":"\u0442"}`)).toBe('{"text":"hi","text":"т"}');
  expect(plainText("{not JSON")).toBe("{not JSON");
});

test("large integers and hidden characters are shown exactly", () => {
  expect(formatNumber("-9007199254740993")).toBe("-9,007,199,254,740,993");
  expect(revealHidden("a\u202eb\u0000\nשלום")).toBe("a\\u202eb\\u0000\nשלום");
});
