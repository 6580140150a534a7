# Prints the ids that a list of links has for link.
/^Link name: / && $2 == link {
  for (i = 1; i < NF; i += 2) field[tolower($i)] = $(i + 1)
  print field[", link id: "] ";" field[", remote cluster id: "] field[", cluster id: "] ";" field[", local cluster id: "] ";"
}
