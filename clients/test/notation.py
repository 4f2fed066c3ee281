"""The names, ranges and wildcards of the cases."""

import re

NAME = r"\$[a-z]+"
RANGE = r"([^ \[]*)<(\d+)\.\.(\d+)>([^ \]]*)"


class Notation:
    def __init__(self, own: str) -> None:
        self.names = {"own": own}

    def expand(self, text: str) -> str:
        text = re.sub(NAME, lambda name: self.names.get(name[0][1:], name[0]), text)
        return re.sub(RANGE, lambda m: " ".join(f"{m[1]}{i}{m[4]}" for i in range(int(m[2]), int(m[3]) + 1)), text)

    def matches(self, expected: str, answer: str) -> bool:
        """Also learns the numbers of new names."""
        match = re.fullmatch("".join(map(pattern, re.split(rf"({NAME}|\*)", self.expand(expected)))), answer)
        if match:
            self.names |= match.groupdict()
        return match is not None


def pattern(part: str) -> str:
    if re.fullmatch(NAME, part):
        return rf"(?P<{part[1:]}>[1-9]\d*)"
    return r"\S+" if part == "*" else re.escape(part)
