/// The forms of file that `kv load` reads, and how each becomes keys and values.
///
/// [FormOptions] opens a [Source]. The first object or the header decides the form of the whole
/// file, so that a damaged record is refused, and not taken for another form.
@NullMarked
package io.ringhold.cli.forms;

import org.jspecify.annotations.NullMarked;
