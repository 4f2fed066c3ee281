"""Every relative link in a Markdown file leads somewhere, and so does every page that another file names."""

import posixpath
import re
from collections.abc import Iterator
from functools import cache
from urllib.parse import unquote, urlsplit

from checkout import Files
from markdown_it import MarkdownIt
from markdown_it.token import Token

NAMED_PAGE = re.compile(r"(?<![\w/.-])(?:\.\./)*(docs/[\w/-]+\.md(?:#[\w-]+)?)")
# Copies of released files name the pages of their own time.
RELEASED = re.compile(r"testing/compatibility/[^/]+/")


def problems(files: Files) -> Iterator[str]:
    for path, text in files.items():
        if path.endswith(".md"):
            found = [(link, posixpath.dirname(path)) for link in links(text)]
        elif not RELEASED.match(path):
            found = [(link, "") for link in NAMED_PAGE.findall(text)]
        else:
            continue
        for link, directory in found:
            if why := broken(files, path, directory, link):
                yield f"{path}: {link}: {why}"


def broken(files: Files, source: str, directory: str, link: str) -> str | None:
    url = urlsplit(link)
    if url.scheme or url.netloc:
        return None
    target = posixpath.normpath(posixpath.join(directory, unquote(url.path))).lstrip("/") if url.path else source
    if target not in files:
        is_directory = target in ("", ".") or any(path.startswith(f"{target}/") for path in files)
        return None if is_directory else f"there is no file {target}"
    if url.fragment and target.endswith(".md") and unquote(url.fragment) not in anchors(files[target]):
        return f"{target} has no such heading"
    return None


def links(page: str) -> Iterator[str]:
    for block in parse(page):
        for token in [block, *(block.children or [])]:
            if token.type in ("link_open", "image"):
                yield str(token.attrGet("href") or token.attrGet("src") or "")
            elif token.type in ("html_block", "html_inline"):
                yield from re.findall(r'\b(?:href|src)="([^"]*)"', token.content)


def anchors(page: str) -> set[str]:
    """As GitHub makes them: in lower case, without punctuation, and numbered when a heading comes again."""
    found: set[str] = set()
    blocks = parse(page)
    for index, block in enumerate(blocks):
        if block.type == "heading_open":
            words = [part.content for part in blocks[index + 1].children or [] if part.type in ("text", "code_inline")]
            first = anchor = re.sub(r"[^\w -]", "", "".join(words).lower()).replace(" ", "-")
            repeats = 0
            while anchor in found:
                repeats += 1
                anchor = f"{first}-{repeats}"
            found.add(anchor)
    return found


@cache
def parse(page: str) -> list[Token]:
    return MarkdownIt().enable("table").parse(page)
