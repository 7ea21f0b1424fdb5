/**
 * Infers a collection from the rows of files, and uploads them as points. Must not know about file
 * formats, the command line or the terminal. Start with {@link Loader}.
 *
 * <p>A load reads its input twice. The <i>survey</i> collects a <i>profile</i> of each column's
 * values. The <i>plan</i> decides from that what each column becomes, and the <i>upload</i>
 * converts and sends the rows. A reload reads the ids once more, for {@link RepeatedRows}. No
 * progress is stored, because the points themselves show what is done. This package also uses these
 * terms:
 *
 * <ul>
 *   <li>Rows are those of a <i>table</i>, unless they have the form of the API's points. An
 *       <i>export</i> is a file of {@code sampo export}, which also describes its collection.
 *   <li>A value is <i>typed</i> if its format has types, like JSON. A <i>cell</i> of a CSV file is
 *       untyped.
 *   <li>A <i>text vector</i> is one that the server makes from text. Its <i>source</i> is the
 *       payload keys that it embeds, and a <i>document</i> is the text with its model, as sent.
 *   <li>A vector's <i>shape</i> is its kind and size.
 *   <li>A <i>simplified</i> name is in lower case, without spaces, hyphens and underscores.
 * </ul>
 */
@NullMarked
package io.sampo.node.cli.load;

import org.jspecify.annotations.NullMarked;
