# usage: awk -f packaging/man/include.awk PAGE, at the root of the repository
# Prints a manual page for go-md2man. A line "<!-- include: FILE -->" is replaced with that page of the reference, in a form for a
# terminal: a table becomes a list, since long cells don't fit side by side in 80 columns, and a link names its target.

/^<!-- include: .* -->$/ { include($3); next }
{ print }

function include(file,    line, status, code, example) {
  while ((status = getline line < file) > 0) {
    if (line ~ /^ *```/) {
      flush()
      code = !code
      print line example
      example = ""
    } else if (code) {
      print line
    } else if (line ~ /^\|/) {
      row(line)
    } else if (line ~ /^#+ /) {
      section(line)
    } else if (line == "") {
      flush()
      columns = 0
      print ""
    } else if (line ~ /^<!-- config: .* -->$/) {
      example = "\n# " substr(line, 14, length(line) - 17) # the name of the example's file
    } else if (line !~ /^<!--/) {
      if (line ~ /^ *(-|[0-9]+\.) /) flush()
      paragraph = paragraph == "" ? line : paragraph " " trim(line) # a link may span lines
    }
  }
  flush()
  if (status < 0) {
    print "can't read " file >"/dev/stderr"
    exit 1
  }
}

# flush prints the paragraph, unless it is the table of contents.
function flush() {
  if (paragraph != "" && paragraph !~ /\]\(#[^)]*\) · \[/) print links(paragraph)
  paragraph = ""
}

# section prints a heading. The page's title makes way for DESCRIPTION.
function section(line) {
  print(line ~ /^# / ? "# DESCRIPTION" : line ~ /^## / ? toupper(line) : line)
}

# row prints the first cell as a term. Below it come the cell that explains the term, and the other cells after their columns' names.
function row(line,    cell, n, i, text, labelled) {
  gsub(/\\\|/, "\001", line)
  n = split(line, cell, "|") - 1
  for (i = 2; i <= n; i++) {
    gsub("\001", "|", cell[i])
    cell[i] = links(trim(cell[i]))
    if (!columns) column[i] = cell[i]
  }
  if (!columns || line ~ /^[-|: ]+$/) {
    columns = n
    return
  }
  for (i = 3; i <= n; i++) {
    if (cell[i] == "") continue
    if (column[i] ~ /^(meaning|answer|rules|format)?$/) text = text "  \n" cell[i]
    else labelled = labelled "  \n*" column[i] (column[i] ~ /\?$/ ? "" : ":") "* " cell[i]
  }
  print cell[2] "\n: " substr(text labelled, 4) "\n"
}

# links replaces each link with its text, and says where another page is.
function links(text,    done, link, at, target) {
  while (match(text, /\[[^][]*\]\([^) ]*\)/)) {
    done = done substr(text, 1, RSTART - 1)
    link = substr(text, RSTART + 1, RLENGTH - 2)
    text = substr(text, RSTART + RLENGTH)
    at = index(link, "](")
    target = place(substr(link, at + 2))
    done = done substr(link, 1, at - 1) (target == "" ? "" : " (" target ")")
  }
  return done text
}

# place returns how to find a link's target, or nothing if the target is on this page.
function place(target) {
  if (target ~ /:\/\//) return target
  sub(/#.*/, "", target)
  if (target == "") return ""
  if (target == "configuration.md") return "**dmonitor-config**(5)"
  if (target == "plugins.md") return "**dmonitor-plugins**(7)"
  return sub(/^\.\.\//, "", target) ? "docs/" target : "docs/reference/" target
}

function trim(text) {
  gsub(/^ +| +$/, "", text)
  return text
}
