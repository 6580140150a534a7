# Makes each JSON object a record, and defines member, which returns the value of one of its members. A brace ends no
# record if its line has an open string.
BEGIN { RS = "}" }
  { bare = $0; if (sub(/^.*\n/, "", bare)) quotes = 0; gsub(/\\./, "", bare); quotes += gsub(/"/, "", bare) }
  quotes % 2 { held = held $0 "}"; next }
  held != "" { $0 = held $0; held = "" }
  function member(name, text) {
    if (!match($0, "\"" name "\": *\"?[^\",\n]*")) return ""
    text = substr($0, RSTART, RLENGTH); sub(/^[^:]*: *"?/, "", text); return text
  }
