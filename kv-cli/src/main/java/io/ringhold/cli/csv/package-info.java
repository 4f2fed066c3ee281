/// Tables as CSV and TSV. Only this package uses FastCSV.
@NullMarked
package io.ringhold.cli.csv;

import org.jspecify.annotations.NullMarked;
