/** The recipes of the Java client against a real server. */
package io.balsa.recipes;
